// The patterns of the requests. In a word, `|` separates choices and `,` separates the words of one choice. A choice
// may be empty. value_of() lists the placeholders, which begin with `%`.
#include "tests/unit/commands/random_writes.h"

#include <algorithm>
#include <array>

#include "node/store/value_walk.h"
#include "node/types/series/rdb_chunks.h"

namespace guccho::commands::testing {
namespace {

struct WriteFamily {
  std::string_view fill;  // It runs once for each element.
  std::vector<std::string_view> after_fill;
  std::vector<std::string_view> patterns;
};

const std::vector<std::string_view> kPatternsForAnyKey = {
    "DEL|UNLINK %k |%k",
    "RENAME %k %k",
    "RENAME|RENAMENX %k %k",
    "COPY %k %k |DB,0|DB,1 |REPLACE",
    "MOVE %k 0|1",
    "EXPIRE|PEXPIRE %k %n|%t ||NX|GT",
    "EXPIREAT,%k,%s|PEXPIREAT,%k,%a",
    "PERSIST|PERSIST|EXISTS %k",
    "RESTORE|RESTORE-ASKING %k 0|%t PAYLOAD |REPLACE|REPLACE,IDLETIME,5",
};

// Some reads are among the patterns, since they delete what has expired.
const std::vector<WriteFamily> kWriteFamilies = {
    {"APPEND %K %v",
     {"SETRANGE %K 0|0|0|0|0|16380|16380|20000|20000|2200000 x"},
     {"APPEND %k %v", "SETRANGE %k %n|%o %v", "SETBIT %k %n|%o|200000 0|1",
      "BITFIELD %k SET u8 %o %n |INCRBY,i16,%o,%i|SET,u8,170000,1", "BITOP AND,%k|OR,%k|XOR,%k|NOT %k %k",
      "SET %k %v |NX|XX|GET |KEEPTTL|PX,%t", "GETEX %k PERSIST|PX,%t|PXAT,1", "GETDEL|GET %k"}},
    {"SET %K 1",
     {},
     {"INCREX %k BYINT|BYFLOAT %i |UBOUND,5|UBOUND,5,SATURATE |PX,%t|PERSIST|PXAT,1", "INCR|DECR %k",
      "INCRBY|DECRBY|INCRBYFLOAT %k %i", "GETSET|SETNX %k 1|%v", "SETEX|PSETEX %k %t 1|%v", "MSET|MSETNX %k 1 |%k,%v",
      "MSETEX 2 %k 1 %k %v |PX,%t|KEEPTTL", "DELEX %k |IFEQ,1|IFNE,1", "DELIFEQ %k 1"}},
    {"PFADD %K %E", {}, {"PFADD %k %o %o", "PFMERGE %k %k |%k", "PFCOUNT %k |%k", "PFDEBUG TODENSE %k"}},
    {"RPUSH %K %e",
     {},
     {"LPUSH|RPUSH|LPUSHX|RPUSHX %k %v |%v,%v", "LPOP|RPOP %k |%c", "BLPOP|BRPOP %k %k 0",
      "LMPOP|BLMPOP,0 2 %k %k LEFT|RIGHT |COUNT,%c", "LMOVE %k %k LEFT|RIGHT LEFT|RIGHT",
      "LMOVEM %k %k LEFT|RIGHT LEFT|RIGHT COUNT|EXACTLY %c OBO|BULK", "BLMOVE %k %k LEFT|RIGHT LEFT|RIGHT 0",
      "RPOPLPUSH,%k,%k|BRPOPLPUSH,%k,%k,0", "LINSERT %k BEFORE|AFTER %e %v", "LSET %k %i %v", "LREM %k 0|%i %e",
      "LTRIM %k %n -1|-3|%i|%c", "SORT %k ALPHA |LIMIT,0,%c STORE %k"}},
    {"SADD %K %E",
     {},
     {"SADD %k %v |%e,%e", "SREM %k %e |%e,%e", "SPOP %k |%c", "SMOVE %k %k %e",
      "SDIFFSTORE|SINTERSTORE|SUNIONSTORE %k %k %k"}},
    {"ZADD %K %E %E",
     {},
     {"ZADD %k ||NX|XX|GT %i|inf %v |%i,%e", "ZINCRBY %k %i %e", "ZREM %k %e %e", "ZPOPMIN|ZPOPMAX %k |%c",
      "BZPOPMIN|BZPOPMAX %k %k 0", "ZMPOP|BZMPOP,0 2 %k %k MIN|MAX |COUNT,%c",
      "ZREMRANGEBYRANK|ZREMRANGEBYSCORE %k %n %c|-1", "ZREMRANGEBYLEX %k - +", "ZRANGESTORE %k %k %n %c",
      "ZDIFFSTORE|ZINTERSTORE|ZUNIONSTORE %k 2 %k %k"}},
    {"GEOADD %K %i %i %E",
     {},
     {"GEOADD %k %i %i %e", "GEORADIUS,%k,%i,%i|GEORADIUSBYMEMBER,%k,%e 900 km STORE %k",
      "GEOSEARCHSTORE %k %k FROMLONLAT %i %i BYRADIUS 900 km"}},
    {"HSET %K %E %n",
     {"HPEXPIRE %K %t |XX FIELDS 4 1 2 3 %e"},
     {"HSET|HMSET %k %e %v |%v,%n", "HSETNX %k %e %v", "HDEL %k %e %e", "HINCRBY|HINCRBYFLOAT %k %e %i",
      "HEXPIRE|HPEXPIRE %k %n|%t FIELDS 2 %e %e", "HEXPIREAT,%k,%s|HPEXPIREAT,%k,%a FIELDS 2 %e %e",
      "HPERSIST|HGETDEL %k FIELDS 3 1 %e %e", "HGETEX %k PERSIST|PX,%t|PXAT,1 FIELDS 2 %e %e",
      "HSETEX %k |KEEPTTL|PX,%t|PXAT,1 FIELDS 2 %e %v %e %n", "HGET,%k,%e|HLEN,%k|HRANDFIELD,%k|HGETALL,%k"}},
    {"XADD %K %E f %n",
     {"XGROUP CREATE %K g 0", "XGROUP CREATE %K h 0|$", "XREADGROUP GROUP g a COUNT 5 STREAMS %K >",
      "XREADGROUP GROUP g|h b COUNT %c STREAMS %K >"},
     {"XADD %k ||MAXLEN,%c|MINID,~,%c|DELREF,MAXLEN,%c *|*|%c f|%e %v", "XDEL %k %e %e",
      "XTRIM %k MAXLEN|MINID |~ %c ||DELREF|ACKED", "XDELEX,%k|XACKDEL,%k,g |DELREF|ACKED IDS 2 %e %e",
      "XSETID %k %c|%a |ENTRIESADDED,5000,MAXDELETEDID,1", "XACK %k g|h %e %e", "XGROUP CREATE %k g|h|i 0|$ |MKSTREAM",
      "XGROUP DESTROY %k g|h|i", "XGROUP SETID %k g|h %n|$ |ENTRIESREAD,%n",
      "XGROUP CREATECONSUMER|DELCONSUMER %k g|h a|b|c",
      "XREADGROUP GROUP g|h a|b|c COUNT %c ||NOACK STREAMS %k,>|%k,0|%k,%k,>,>",
      "XCLAIM %k g|h a|b|c 0 %e %e |FORCE |JUSTID|RETRYCOUNT,%n|IDLE,%t |LASTID,%c",
      "XAUTOCLAIM %k g|h a|b|c 0 %n |COUNT,3 |JUSTID"}},
    {"JSON.MERGE %K $ %J",
     {"JSON.SET %K $.list []", "JSON.ARRAPPEND %K $.list %j %j %j %j"},
     {"JSON.SET|JSON.MERGE %k $|%p|%p|%p %j", "JSON.MSET %k %p %j %k $|%p %j", "JSON.DEL|JSON.FORGET|JSON.CLEAR %k %p",
      "JSON.ARRAPPEND,%k,%p|JSON.ARRINSERT,%k,%p,%n %j |%j", "JSON.ARRPOP %k %p |%i", "JSON.ARRTRIM %k %p %n -1|%c",
      "JSON.NUMINCRBY|JSON.NUMMULTBY|JSON.NUMPOWBY %k $.list..*|$.1[0] %n", "JSON.STRAPPEND %k $.list..*|$.1[2] \"s\"",
      "JSON.TOGGLE %k $.list..*|$.1[1]"}},
    {"TS.ADD %K %E %i |UNCOMPRESSED,CHUNK_SIZE,48|UNCOMPRESSED,CHUNK_SIZE,64 ||RETENTION,1000 LABELS k %n",
     {"TS.CREATE %k", "TS.CREATERULE %K %k AGGREGATION avg|twa|min 5", "TS.CREATERULE %K %k AGGREGATION last|var.p 2"},
     {"TS.ADD %k %e %i ON_DUPLICATE last|sum", "TS.ADD %k %o|* %i|nan", "TS.MADD %k %e %i %k %o %i",
      "TS.INCRBY|TS.DECRBY %k %i |TIMESTAMP,%o", "TS.DEL %k %e %c|+", "TS.CREATE %k |LABELS,k,%n", "TS.LOADCHUNK %k %x",
      "TS.ALTER %k RETENTION,0|RETENTION,%c|CHUNK_SIZE,96 |LABELS,k,%n,l,%n", "TS.DELETERULE %k %k",
      "TS.DELETERULE %k %k", "TS.CREATERULE %k %k AGGREGATION sum|first 3"}},
    {"BF.INSERT %K CAPACITY 1|2|20|30000|300000 ITEMS %E",
     {},
     {"BF.ADD %k %o", "BF.ADD %k %e", "BF.MADD %k %o %o %o %e", "BF.INSERT %k CAPACITY 2 |NONSCALING ITEMS %o %o %o",
      "BF.RESERVE %k 0.01 1|300000 |EXPANSION,32768", "BF.LOADCHUNK %k 9|17|4100|%o 12345678|abc"}},
    {"FT.SUGADD %K %E %i",
     {},
     {"FT.SUGADD %k %e %i |INCR |PAYLOAD,%v", "FT.SUGADD %k %o %i", "FT.SUGDEL %k %e", "FT.SUGDEL %k 1|2|3"}},
    {"CF.INSERT %K CAPACITY 64|64|3000|300000 ITEMS %E %n",
     {},
     {"CF.ADD|CF.ADDNX %k %o|%e", "CF.INSERT|CF.INSERTNX %k |CAPACITY,4 ITEMS %o %e 1 1 1", "CF.DEL %k 1|%n|%e",
      "CF.DEL %k %n", "CF.COMPACT %k", "CF.RESERVE %k 12|300000 |BUCKETSIZE,3 |EXPANSION,0|EXPANSION,2",
      "CF.LOADCHUNK %k 9|17|4100|%o 12345678|abc"}},
    {"CMS.INITBYDIM %K 700|700|23000 3",
     {"CMS.INCRBY %K %e %c %e %c %o 1"},
     {"CMS.INCRBY %k %e %c |%o,%n", "CMS.MERGE %k 1,%k|2,%k,%k|2,%k,%k,WEIGHTS,%n,%i", "CMS.MERGE %k 1 %k WEIGHTS 0",
      "CMS.INITBYDIM,%k,700,3|CMS.INITBYPROB,%k,0.01,0.1", "CMS.LOADCHUNK %k 9|4100|%o 12345678|abc"}},
    {"TOPK.RESERVE %K 1|4|300 5|5|17000 2 0.9",
     {"TOPK.ADD %K %v %v %e %e %e %o"},
     {"TOPK.ADD %k %v |%e,%o", "TOPK.INCRBY %k %v %c |%o,%i", "TOPK.INCRBY %k %o 1000", "TOPK.RESERVE %k 1|3",
      "TOPK.LOADCHUNK %k 9|17|%o 12345678|abc"}},
    {"TDIGEST.CREATE %K COMPRESSION 1|1|50|3000",
     {"TDIGEST.ADD %K %i %i %i %o %o %o %o %o %o %o %o %o"},
     {"TDIGEST.ADD %k %i |%o,%o,%o,%e,%e", "TDIGEST.ADD %k %o %o %o %o",
      "TDIGEST.MERGE %k 1,%k|2,%k,%k |COMPRESSION,2 |OVERRIDE", "TDIGEST.RESET|TDIGEST.CREATE %k"}},
};

std::vector<std::string_view> cut_at(char separator, std::string_view text) {
  std::vector<std::string_view> parts;
  for (size_t begin = 0; begin <= text.size(); begin += parts.back().size() + 1)
    parts.push_back(text.substr(begin, text.find(separator, begin) - begin));
  return parts;
}

std::string chunk_of_series(series::Time first) {
  std::string chunk;
  series::append_rdb_chunk(chunk, std::to_array<series::Sample>({{first, 1}, {first + 5, 2.5}}), true);
  return chunk;
}

template <class Choices>
auto one_of(Rng& rng, const Choices& choices) {
  return choices[rng.below(choices.size())];
}

}  // namespace

void RandomWrites::choose_family() {
  // A family with more patterns is chosen more often.
  do {
    family_ = rng_.below(kWriteFamilies.size());
  } while (rng_.below(12) >= kWriteFamilies[family_].patterns.size());
}

// Two keys share a slot. The third has another slot of the same keyspace, and the fourth has another keyspace.
std::string RandomWrites::key() {
  const size_t family = rng_.below(30) == 0 ? rng_.below(kWriteFamilies.size()) : family_;
  return one_of(rng_, std::array{"{a}x", "{a}y", "{c}", "{b}"}) + std::to_string(family);
}

Words RandomWrites::request() {
  return expand(one_of(rng_, rng_.below(4) == 0 ? kPatternsForAnyKey : kWriteFamilies[family_].patterns));
}

std::vector<Words> RandomWrites::fill() {
  const WriteFamily& family = kWriteFamilies[family_];
  filled_key_ = key();
  std::vector<Words> requests = {expand("DEL %K")};
  const size_t size = rng_.below(10) == 0 ? store::ValueWalk::kWholeElements + 50 : 1 + rng_.below(30);
  for (filled_ = 1; filled_ <= size; ++filled_) requests.push_back(expand(family.fill));
  for (const std::string_view pattern : family.after_fill) requests.push_back(expand(pattern));
  if (rng_.below(3) == 0) requests.push_back(expand("PEXPIRE %K %t"));
  return requests;
}

Words RandomWrites::expand(std::string_view pattern) {
  Words words;
  for (const std::string_view choices : cut_at(' ', pattern)) {
    for (const std::string_view word : cut_at(',', one_of(rng_, cut_at('|', choices)))) {
      if (!word.empty()) words.push_back(word[0] == '%' ? value_of(word[1]) : std::string(word));
    }
  }
  return words;
}

std::string RandomWrites::value_of(char placeholder) {
  const auto millis = static_cast<uint64_t>(now_.time_since_epoch().count());
  switch (placeholder) {
    case 'k':
      return key();
    case 'K':
      return filled_key_;
    case 'E':
      return std::to_string(filled_);
    case 'n':  // a small number
      return number(6);
    case 'i':  // an index or an increment
      return std::to_string(static_cast<int>(rng_.below(21)) - 10);
    case 'c':  // a count
    case 'e':  // an element
      return number(rng_.below(6) == 0 ? 1200 : 14);
    case 'o':  // an offset
      return number(40000);
    case 't':  // a time to live
      return std::to_string(1 + rng_.below(rng_.below(2) == 0 ? 40 : 4000));
    case 'a':  // a Unix time in milliseconds
      return std::to_string(millis - 10 + rng_.below(200));
    case 's':  // a Unix time in seconds
      return std::to_string(millis / 1000 + rng_.below(3));
    case 'x':  // a chunk of a time series
      return chunk_of_series(static_cast<series::Time>(rng_.below(80000)));
    case 'J':  // a JSON object with one member
      return "{\"" + value_of('E') + R"(":[1,true,")" + std::string(250, 'v') + "\"]}";
    case 'j':  // a JSON value
      return rng_.below(3) == 0 ? R"({"1":null,"2":[2.5,false]})" : "[2,\"" + value_of('v') + "\"]";
    case 'p':  // a JSONPath
      return rng_.below(3) == 0 ? "$." + value_of('e') : one_of(rng_, std::array{"$.list", "$.list[*]", "$.list..[0]"});
    default: {  // a value
      const size_t padding = rng_.below(50) == 0 ? 17000 : one_of(rng_, std::array<size_t, 6>{0, 0, 0, 1, 70, 300});
      return number(14) + std::string(padding, 'v');
    }
  }
}

}  // namespace guccho::commands::testing
