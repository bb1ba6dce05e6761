// A model of the acceptor (node/cluster/acceptor) for spin. docs/internals/acceptor.md says what it covers.
//
// The primary P owns one slot, and has the replicas A and B. T is the primary of another shard. Each proposal below
// may begin once. A voter may answer it at any later time or never, which covers lost and late messages.
#ifndef VOTERS
#define VOTERS 3
#endif
#define FRESH_EPOCH 4  // above all that an execution uses
#define MAJORITY (VOTERS / 2 + 1)
// An in-sync set needs only a voter of each majority.
#define NEEDED(k) ((k == ROSTER_P || k == ROSTER_W) -> (VOTERS + 1) / 2 : MAJORITY)

#define P 0
#define A 1
#define B 2
#define T 3

#define VOTE_A 0
#define VOTE_B 1
#define VOTE_T 2      // a replica of T, which knows nothing of the claim
#define REELECTION 3  // of P
#define CLAIM 4       // P gives the slot to T
#define EPOCH 5       // for P or for the winner A
#define ROSTER_P 6    // P drops both replicas, and then acknowledges a write alone
#define ROSTER_W 7    // the first roster of a winner, which then does the same
#define PROPOSALS 8
#define NONE PROPOSALS

#define BIT(k) (1 << (k))
#define HAS(set, k) (((set) & BIT(k)) != 0)

typedef Voter {
  byte answered;   // the proposals that it has agreed to
  byte open;       // its open votes, its claim, and the roster of P
  byte heard;      // the outcomes that it knows
  byte saved;      // those that it knows after a restart
  byte last_vote;
  bit refused;     // the claim, for good
  bit held_claim   // when it voted in the re-election
}
Voter voter[VOTERS];

byte begun, won, given_up, count_begun;
byte epoch[PROPOSALS];  // that the proposal asks for
byte base[PROPOSALS];   // the config epoch of the slot, as its proposer knew it
byte owner[PROPOSALS];  // of the slot, if it wins
byte via[PROPOSALS];    // the decision that its request tells of
byte p_epoch, p_via = NONE;
bit target_left;        // by an administrator's order, without a vote
byte data[4], acknowledged;  // sets of writes, each named by its primary

hidden byte i, j, n, m, top;
hidden Voter spare;
// The test sets these in the verifier's environment.
byte allowed;  // the proposals that may begin
byte most;     // of them in one execution
byte removed;  // a row of the table to leave out
bit added;     // a row too many
byte dead;     // voters, for check_progress()

// --- the decisions ---
#define Vote(k) (k <= VOTE_T)
#define Reelection(k) (k == REELECTION)
#define Claim(k) (k == CLAIM)
#define Epoch(k) (k == EPOCH)
#define InSyncSet(k) (k >= ROSTER_P)

// --- the obstacles, as in obstacles.cc ---
#define KNOWS(v, d, k) (HAS(voter[v].heard, d) && epoch[d] > base[k] && (Vote(k) || owner[d] != owner[k]))
#define KNOWS_SUCCESSOR(v, k) \
  (KNOWS(v, VOTE_A, k) || KNOWS(v, VOTE_B, k) || KNOWS(v, REELECTION, k) || KNOWS(v, CLAIM, k) || KNOWS(v, EPOCH, k))
#define IS_OPEN(v, d, k) (HAS(voter[v].open, d) && epoch[d] > base[k] && (Claim(k) || owner[d] != owner[k]))

#define SpentEpoch(v, k) (epoch[k] <= voter[v].last_vote)
#define NewerOwner(v, k) \
  (Claim(k) -> HAS(voter[v].heard, VOTE_T) : (k == VOTE_T -> HAS(voter[v].heard, CLAIM) : KNOWS_SUCCESSOR(v, k)))
#define OpenVote(v, k) (IS_OPEN(v, VOTE_A, k) || IS_OPEN(v, VOTE_B, k) || (Claim(k) && HAS(voter[v].open, VOTE_T)))
#define OpenReelection(v, k) IS_OPEN(v, REELECTION, k)
#define OpenClaim(v, k) HAS(voter[v].open, CLAIM)
#define RefusedClaim(v, k) (voter[v].refused && !HAS(voter[v].open, CLAIM))
#define LeftOut(v, k) (k != VOTE_T && HAS(voter[v].open, ROSTER_P))

// --- the table, as in conflicts.h ---
#define CONFLICT(row, decision, obstacle, v, k) (removed != row && decision(k) && obstacle(v, k))
#define IS_BLOCKED(v, k) ( \
  CONFLICT(1, Vote, SpentEpoch, v, k) || \
  CONFLICT(2, Vote, OpenClaim, v, k) || \
  CONFLICT(3, Vote, LeftOut, v, k) || \
  CONFLICT(4, Vote, NewerOwner, v, k) || \
  CONFLICT(5, Reelection, NewerOwner, v, k) || \
  CONFLICT(6, Reelection, SpentEpoch, v, k) || \
  CONFLICT(7, Claim, RefusedClaim, v, k) || \
  CONFLICT(8, Claim, NewerOwner, v, k) || \
  CONFLICT(9, Claim, OpenVote, v, k) || \
  CONFLICT(10, Claim, OpenReelection, v, k) || \
  CONFLICT(11, Epoch, NewerOwner, v, k) || \
  CONFLICT(12, Epoch, OpenVote, v, k) || \
  CONFLICT(13, Epoch, OpenReelection, v, k) || \
  CONFLICT(14, InSyncSet, OpenVote, v, k) || \
  CONFLICT(15, InSyncSet, OpenReelection, v, k) || \
  (added && Reelection(k) && OpenVote(v, k)))  // a row too many, to show that check_progress() can fail

#define IS_MOVING (HAS(begun, CLAIM) && !HAS(given_up, CLAIM))
#define IS_UNDECIDED(k) (HAS(begun, k) && !HAS(won, k) && !HAS(given_up, k))
#define CLAIM_HAS_ENDED(v) (KNOWS_SUCCESSOR(v, CLAIM) || HAS(voter[v].heard, CLAIM))

// --- the properties ---
inline check_safety() {
  top = NONE;
  for (i : VOTE_A .. EPOCH) {
    if
    :: i != VOTE_T && HAS(won, i) ->
      for (j : VOTE_A .. EPOCH) {
        assert(j == VOTE_T || !HAS(won, j) || epoch[i] != epoch[j] || owner[i] == owner[j])  // one owner in an epoch
      }
      if :: top == NONE || epoch[i] > epoch[top] -> top = i :: else fi
    :: else
    fi
  }
  assert((acknowledged & ~data[(top == NONE -> P : owner[top])]) == 0);  // the last owner has each acknowledged write
  assert(!HAS(won, CLAIM) || (!HAS(given_up, CLAIM) && !HAS(won, VOTE_T)))  // the source or a stale successor serves too
}

// Whichever proposers have died, no voter blocks the next attempt for their sake. So any majority can decide it.
inline check_progress() {
  j = epoch[REELECTION];
  top = epoch[VOTE_A];
  n = 0;
  m = 0;
  for (i : 0 .. VOTERS - 1) {
    epoch[REELECTION] = FRESH_EPOCH;
    assert(!IS_BLOCKED(i, REELECTION) || KNOWS_SUCCESSOR(i, REELECTION));
    epoch[REELECTION] = j;
    epoch[VOTE_A] = FRESH_EPOCH;
    assert(!IS_BLOCKED(i, VOTE_A) || KNOWS_SUCCESSOR(i, VOTE_A) || LeftOut(i, VOTE_A) || OpenClaim(i, VOTE_A));
    epoch[VOTE_A] = top;
    n = n + (HAS(voter[i].answered, CLAIM) || !OpenVote(i, CLAIM));
    m = m + !HAS(voter[i].answered, CLAIM)
  }
  // An open claim is decided by n voters, or a re-election rules it out by m voters. The dead may be among either.
  assert(!IS_UNDECIDED(CLAIM) || n >= MAJORITY + dead || 2 * m >= VOTERS + 2 * dead)
}

// Voters are interchangeable, so they are kept in order. That spares the search all permutations.
#define HIGH(v) (voter[v].answered * 65536 + voter[v].open * 256 + voter[v].heard)
#define LOW(v) (voter[v].saved * 16 + voter[v].last_vote * 4 + voter[v].refused * 2 + voter[v].held_claim)
inline copy(to, from) {
  to.answered = from.answered; to.open = from.open; to.heard = from.heard; to.saved = from.saved;
  to.last_vote = from.last_vote; to.refused = from.refused; to.held_claim = from.held_claim
}
inline sort_voters() {
  for (i : 1 .. VOTERS - 1) {
    for (j : 0 .. VOTERS - 1 - i) {
      if
      :: HIGH(j) > HIGH(j + 1) || (HIGH(j) == HIGH(j + 1) && LOW(j) > LOW(j + 1)) ->
        copy(spare, voter[j]); copy(voter[j], voter[j + 1]); copy(voter[j + 1], spare)
      :: else
      fi
    }
  }
  skip
}

// --- proposers ---
#define MAY_BEGIN(k) (HAS(allowed & ~begun, k) && count_begun < most)
inline begin(k, e, next_owner, known_epoch, known_by) {
  begun = begun | BIT(k);
  count_begun++;
  epoch[k] = e;
  owner[k] = next_owner;
  base[k] = known_epoch;
  via[k] = known_by;
  if :: Claim(k) -> data[T] = data[P] :: else fi
}

// One process for each of the epochs 1 and 2. A new config epoch is 2 or 3, so it can follow two elections.
#define E (_pid + 1)
active [2] proctype proposers() {
  do
  :: d_step { MAY_BEGIN(VOTE_A) -> begin(VOTE_A, E, A, 0, NONE) }
  :: d_step { MAY_BEGIN(VOTE_B) && HAS(begun, VOTE_A) -> begin(VOTE_B, E, B, 0, NONE) }
  :: d_step { MAY_BEGIN(VOTE_T) && HAS(begun, CLAIM) -> begin(VOTE_T, 3, T, 0, NONE) }
  :: d_step { MAY_BEGIN(REELECTION) && E > p_epoch && E > epoch[CLAIM] -> begin(REELECTION, E, P, p_epoch, p_via) }
  :: d_step { MAY_BEGIN(CLAIM) && E > p_epoch && !IS_UNDECIDED(REELECTION) -> begin(CLAIM, E, T, p_epoch, p_via) }
  :: d_step { MAY_BEGIN(EPOCH) && E >= p_epoch && !IS_MOVING -> begin(EPOCH, E + 1, P, p_epoch, p_via) }
  :: d_step { MAY_BEGIN(EPOCH) && HAS(won, VOTE_A) && E >= epoch[VOTE_A] -> begin(EPOCH, E + 1, A, epoch[VOTE_A], VOTE_A) }
  :: d_step { MAY_BEGIN(ROSTER_P) -> begin(ROSTER_P, 0, P, p_epoch, p_via) }
  :: d_step { MAY_BEGIN(ROSTER_W) && HAS(won, VOTE_A) -> begin(ROSTER_W, 0, A, epoch[VOTE_A], VOTE_A) }
  :: d_step { MAY_BEGIN(ROSTER_W) && HAS(won, VOTE_B) -> begin(ROSTER_W, 0, B, epoch[VOTE_B], VOTE_B) }
  od
}

#if VOTERS == 3
#define COUNT(has, k) (has(0, k) + has(1, k) + has(2, k))
#elif VOTERS == 4
#define COUNT(has, k) (has(0, k) + has(1, k) + has(2, k) + has(3, k))
#else
#define COUNT(has, k) (has(0, k) + has(1, k) + has(2, k) + has(3, k) + has(4, k))
#endif
#define AGREED(v, k) HAS(voter[v].answered, k)
#define AGREED_WITHOUT_CLAIM(v, k) (AGREED(v, k) && !voter[v].held_claim)
#define REFUSED(v, k) (voter[v].refused && !AGREED(v, k))
// Any holder of a claim may count it, also after its source has given it up.
#define IS_COUNTED(k) (IS_UNDECIDED(k) || (Claim(k) && HAS(begun, k) && !HAS(won, k)))
#define MAY_WIN(k) (IS_COUNTED(k) && COUNT(AGREED, k) >= NEEDED(k) && !(Epoch(k) && owner[k] == P && IS_MOVING) && \
  !(Reelection(k) && IS_MOVING && 2 * COUNT(AGREED_WITHOUT_CLAIM, k) < VOTERS))

inline win(k) {
  won = won | BIT(k);
  if :: (Reelection(k) || Epoch(k)) && owner[k] == P && epoch[k] > p_epoch -> p_epoch = epoch[k]; p_via = k :: else fi;
  // P serves the slot no more once it holds the claim.
  if
  :: Claim(k) || k == ROSTER_W || (k == ROSTER_P && !IS_MOVING) ->
    data[owner[k]] = data[owner[k]] | BIT(owner[k]);
    acknowledged = acknowledged | BIT(owner[k])
  :: else
  fi;
  for (i : 0 .. VOTERS - 1) {
    if :: !Claim(k) -> voter[i].answered = voter[i].answered & ~BIT(k) :: else fi
  }
  sort_voters()
}

// --- voters ---
// Three steps are left out, since they could only make a voter refuse more: an answer beyond the majority, news for a
// voter without a promise, and an election that is given up.
inline answer(v, k) {
  if :: via[k] != NONE -> voter[v].heard = voter[v].heard | BIT(via[k]) :: else fi;
  if :: k == ROSTER_P -> voter[v].open = voter[v].open | BIT(k) :: else fi;
  if
  :: Claim(k) && CLAIM_HAS_ENDED(v)
  :: InSyncSet(k) && KNOWS_SUCCESSOR(v, k)  // the ledger of its answer deposes the proposer
  :: else ->
    if
    :: IS_BLOCKED(v, k) -> voter[v].refused = voter[v].refused || (Claim(k) && NewerOwner(v, k))
    :: else ->
      voter[v].answered = voter[v].answered | BIT(k);
      voter[v].saved = voter[v].heard;
      if :: k <= CLAIM -> voter[v].open = voter[v].open | BIT(k) :: else fi;
      if :: !Claim(k) && epoch[k] > voter[v].last_vote -> voter[v].last_vote = epoch[k] :: else fi;
      if :: Reelection(k) -> voter[v].held_claim = AGREED(v, CLAIM) :: else fi
    fi
  fi
}

// A promise ends only behind a file that has the outcome.
inline close(v, k) {
  voter[v].open = voter[v].open & ~BIT(k);
  voter[v].heard = voter[v].heard | (won & BIT(k));
  voter[v].saved = voter[v].heard
}

// One process for each proposal.
#define K (_pid - 2)
#define VOTER_STEPS(v) \
  :: d_step { IS_COUNTED(K) && !MAY_WIN(K) && !AGREED(v, K) -> answer(v, K); sort_voters() } \
  :: d_step { K <= CLAIM && HAS(voter[v].open & (won | given_up), K) -> close(v, K); sort_voters() } \
  :: d_step { Claim(K) && target_left && IS_UNDECIDED(K) && !HAS(voter[v].heard, VOTE_T) -> \
              voter[v].heard = voter[v].heard | BIT(VOTE_T); sort_voters() } \
  :: d_step { K == 0 && voter[v].heard != voter[v].saved -> voter[v].heard = voter[v].saved; sort_voters() }  // a restart
active [PROPOSALS] proctype rounds() {
  do
  :: d_step { MAY_WIN(K) -> win(K) }
  :: d_step { Claim(K) && IS_UNDECIDED(K) && 2 * COUNT(REFUSED, K) >= VOTERS -> given_up = given_up | BIT(K) }
  :: d_step { Claim(K) && IS_UNDECIDED(K) && !target_left -> target_left = true }
  VOTER_STEPS(0)
  VOTER_STEPS(1)
  VOTER_STEPS(2)
#if VOTERS >= 4
  VOTER_STEPS(3)
#endif
#if VOTERS == 5
  VOTER_STEPS(4)
#endif
  od
}

active proctype properties() {
  c_code {
    now.allowed = atoi(getenv("ALLOWED"));
    now.most = atoi(getenv("MOST"));
    now.removed = atoi(getenv("REMOVED_ROW"));
    now.added = atoi(getenv("ADDED_ROW"));
    now.dead = atoi(getenv("DEAD_VOTERS"));
  };
  do
  :: d_step { check_safety(); check_progress(); skip }
  od
}
