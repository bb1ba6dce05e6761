"""The rows of speed, by the family of their data. shapes.py has the words that begin with `$`.

$copy is a key that has a copy of $key for this operation alone, and $new is absent. A pass of writes begins with the data as
it was loaded."""

import hashlib

from .shapes import INDEX, parse

READER = "return redis.call('get', KEYS[1])"
READER_SHA = hashlib.sha1(READER.encode()).hexdigest()
LIMITER = """local state = cjson.decode(redis.call('get', KEYS[1]) or '{}') state.calls = (state.calls or 0) + 1
redis.call('set', KEYS[1], cjson.encode(state), 'px', 60000) return state.calls"""
LIBRARY = ("#!lua name=rows\nredis.register_function{function_name='read', flags={'no-writes'}, "
           f"callback=function(KEYS) {READER} end}}")
NEAR = "5 km ASC COUNT 10"

ROWS: dict[str, list[str]] = {
    "none": [
        "PING", "INFO", "PUBLISH news $text", "SPUBLISH news $text", f'EVAL "{LIMITER}" 1 $new',
        "SET $new $text NX EX $seconds", "SETNX $new $text", "MSETNX $new $text $new $text", "BF.RESERVE $new 0.01 1000",
        "CF.RESERVE $new 1000", "CMS.INITBYDIM $new 2000 5", "CMS.INITBYPROB $new 0.001 0.01", "TOPK.RESERVE $new 10",
        "TDIGEST.CREATE $new",
        "MULTI ; INCR $new ; EXPIRE $new $seconds ; EXEC", "WATCH $new ; MULTI ; SET $new $text ; EXEC",
    ],
    "string": [
        "GET $key", "SET $key $text", "SETEX $key $seconds $text", "PSETEX $key $seconds $text", "GETSET $key $text",
        "GETEX $key EX $seconds", "GETDEL $copy", "APPEND $key $text", "STRLEN $key", "GETRANGE $key 3 -3", "SUBSTR $key 3 40",
        "SETRANGE $key $offset word", "MGET 10x[$any_key]", "MSET 10x[$any_key $text]", "MSETEX 3 3x[$any_key $text] EX 9000",
        "DIGEST $key", "DELEX $copy IFNE other", "DELIFEQ $key other",
        "GETBIT $key $offset", "SETBIT $key $offset 1", "BITCOUNT $key", "BITPOS $key 0", "BITOP XOR $new $key $key2 $key3",
        "BITFIELD $key INCRBY u12 $offset 3 GET i7 $offset", "BITFIELD_RO $key GET u12 $offset",
        "EXISTS $key $key2", "TOUCH $key", "TYPE $key", "DEL $copy", "UNLINK $copy", "RENAME $copy $new", "RENAMENX $copy $new",
        "COPY $key $new", "MOVE $copy 1", "DUMP $key", "RESTORE $new 0 $payload",
        "OBJECT ENCODING $key", "OBJECT IDLETIME $key", "OBJECT REFCOUNT $key", "MEMORY USAGE $key",
        "RANDOMKEY", "DBSIZE", "KEYS key:*77", "SCAN 0 COUNT 100",
        f'EVAL "{READER}" 1 $key', f'EVAL_RO "{READER}" 1 $key', f"EVALSHA {READER_SHA} 1 $key",
        f"EVALSHA_RO {READER_SHA} 1 $key", "FCALL read 1 $key", "FCALL_RO read 1 $key",
    ],
    "prose": ["LCS $key $key2"],
    "counter": ["INCR $key", "DECR $key", "INCRBY $key $number", "DECRBY $key $number", "INCRBYFLOAT $key 1.37",
                "INCREX $key BYINT 3 LBOUND 0 EX $seconds"],
    "expiring": [
        "EXPIRE $key $seconds", "PEXPIRE $key $seconds", "EXPIREAT $key $date", "PEXPIREAT $key $date_ms", "PERSIST $key",
        "TTL $key", "PTTL $key", "EXPIRETIME $key", "PEXPIRETIME $key",
    ],
    "hll": ["PFADD $key 3x[$fresh]", "PFCOUNT $key $key2", "PFMERGE $new $key $key2"],
    "hash": [
        "HGET $key $member", "HMGET $key 10x[$any_member]", "HEXISTS $key $member", "HSTRLEN $key $member", "HLEN $key",
        "HGETALL $key", "HKEYS $key", "HVALS $key", "HRANDFIELD $key 5 WITHVALUES", "HSCAN $key 0 COUNT 100",
        "HSET $key $fresh $text", "HMSET $key 5x[$any_member $text]", "HSETNX $key $fresh $text", "HDEL $key $member",
        "HGETDEL $key FIELDS 1 $member", "HINCRBY $key visits 3", "HINCRBYFLOAT $key sum 0.37",
        "COPY $key $new", "DEL $copy", "DUMP $key", "RESTORE $new 0 $payload",
    ],
    "timed_hash": [
        "HEXPIRE $key $seconds FIELDS 1 $member", "HPEXPIRE $key $seconds FIELDS 1 $member",
        "HEXPIREAT $key $date FIELDS 1 $member", "HPEXPIREAT $key $date_ms FIELDS 1 $member", "HPERSIST $key FIELDS 1 $member",
        "HTTL $key FIELDS 1 $member", "HPTTL $key FIELDS 1 $member", "HEXPIRETIME $key FIELDS 1 $member",
        "HPEXPIRETIME $key FIELDS 1 $member", "HGETEX $key EX $seconds FIELDS 1 $member",
        "HSETEX $key EX $seconds FIELDS 1 $fresh $text",
    ],
    "list": [
        "LPUSH $key $text", "RPUSH $key $text", "LPUSHX $key $text", "RPUSHX $key $text", "LPOP $key", "RPOP $key 3",
        "LMPOP 1 $key LEFT", "BLPOP $key 1", "BRPOP $key 1", "BLMPOP 1 1 $key RIGHT", "LMOVE $key $key2 LEFT RIGHT",
        "LMOVEM $key $key2 LEFT RIGHT COUNT 3 BULK",
        "BLMOVE $key $key2 LEFT RIGHT 1", "RPOPLPUSH $key $key2", "BRPOPLPUSH $key $key2 1", "LLEN $key", "LINDEX $key $index",
        "LSET $key $index $fresh", "LRANGE $key 0 -1", "LPOS $key $member", "LINSERT $key AFTER $member $fresh",
        "LREM $key 1 $member", "LTRIM $key 1 -2", "SORT_RO $key ALPHA LIMIT 0 20",
        "COPY $key $new", "DEL $copy", "DUMP $key", "RESTORE $new 0 $payload",
    ],
    "set": [
        "SADD $key $fresh", "SREM $key $member", "SISMEMBER $key $member", "SMISMEMBER $key 10x[$any_member]", "SCARD $key",
        "SMEMBERS $key", "SRANDMEMBER $key 5", "SPOP $key", "SMOVE $key $key2 $member", "SSCAN $key 0 COUNT 100",
        "SINTER $key $key2", "SUNION $key $key2", "SDIFF $key $key2", "SINTERCARD 2 $key $key2", "SINTERSTORE $new $key $key2",
        "SUNIONSTORE $new $key $key2", "SDIFFSTORE $new $key $key2",
        "COPY $key $new", "DEL $copy", "DUMP $key", "RESTORE $new 0 $payload",
    ],
    "integer_set": [
        "SADD $key $fresh", "SISMEMBER $key $member", "SMEMBERS $key", "SINTER $key $key2", "SUNIONSTORE $new $key $key2",
        "SORT $key DESC",
    ],
    "zset": [
        "ZADD $key $score $fresh", "ZINCRBY $key $number $member", "ZREM $key $member", "ZSCORE $key $member",
        "ZMSCORE $key 10x[$any_member]", "ZRANK $key $member", "ZREVRANK $key $member", "ZCARD $key", "ZCOUNT $key $score +inf",
        "ZRANGE $key 0 -1 WITHSCORES", "ZREVRANGE $key 0 9", "ZRANGEBYSCORE $key $score +inf LIMIT 0 10",
        "ZREVRANGEBYSCORE $key $score -inf LIMIT 0 10", "ZRANGESTORE $new $key 0 -1", "ZRANDMEMBER $key 5",
        "ZSCAN $key 0 COUNT 100", "ZPOPMIN $key", "ZPOPMAX $key 3", "ZMPOP 1 $key MIN", "BZPOPMIN $key 1", "BZPOPMAX $key 1",
        "BZMPOP 1 1 $key MAX", "ZREMRANGEBYRANK $copy 0 $index", "ZREMRANGEBYSCORE $copy $score +inf",
        "ZUNION 2 $key $key2", "ZINTER 2 $key $key2", "ZDIFF 2 $key $key2", "ZINTERCARD 2 $key $key2",
        "ZUNIONSTORE $new 2 $key $key2", "ZINTERSTORE $new 2 $key $key2", "ZDIFFSTORE $new 2 $key $key2",
        "COPY $key $new", "DEL $copy", "DUMP $key", "RESTORE $new 0 $payload",
    ],
    "lex_zset": [
        "ZRANGEBYLEX $key [$member + LIMIT 0 10", "ZREVRANGEBYLEX $key [$member - LIMIT 0 10", "ZLEXCOUNT $key - [$member",
        "ZREMRANGEBYLEX $copy [$member +",
    ],
    "geo": [
        "GEOADD $key $place $member", "GEOPOS $key $member", "GEOHASH $key $member", "GEODIST $key $member $any_member",
        f"GEOSEARCH $key FROMLONLAT $place BYRADIUS {NEAR}", f"GEOSEARCHSTORE $new $key FROMMEMBER $member BYBOX 5 {NEAR}",
        f"GEORADIUS $key $place {NEAR}", f"GEORADIUS_RO $key $place {NEAR}", f"GEORADIUSBYMEMBER $key $member {NEAR}",
        f"GEORADIUSBYMEMBER_RO $key $member {NEAR}",
    ],
    "stream": [
        "XADD $key * user $fresh note $text", "XLEN $key", "XRANGE $key - +", "XREVRANGE $key $id - COUNT 10",
        "XREAD COUNT 10 STREAMS $key $id", "XREADGROUP GROUP late one COUNT 2 STREAMS $key >", "XACK $key readers $id",
        "XPENDING $key readers $id + 10", "XCLAIM $key readers two 0 $id", "XAUTOCLAIM $key readers two 0 $id COUNT 10",
        "XDEL $key $id", "XDELEX $key DELREF IDS 1 $id", "XACKDEL $key readers IDS 1 $id", "XTRIM $copy MINID $id",
        "XSETID $key 9000000000000-0", "XGROUP CREATE $key $fresh $", "XGROUP SETID $key late $id",
        "XGROUP CREATECONSUMER $key readers $fresh", "XGROUP DELCONSUMER $copy readers one", "XGROUP DESTROY $copy readers",
        "XINFO STREAM $key", "XINFO GROUPS $key", "XINFO CONSUMERS $key readers",
        "COPY $key $new", "DEL $copy", "DUMP $key", "RESTORE $new 0 $payload",
    ],
    "json": [
        "JSON.GET $key", "JSON.MGET $key $key2 $.name", "JSON.SET $key $.count $number", "JSON.MSET $key $.count $number",
        """JSON.MERGE $key $.parts '{"box":2}'""", "JSON.DEL $key $.items[0]", "JSON.FORGET $key $.items[-1]",
        "JSON.CLEAR $copy $.items", "JSON.TYPE $key $.items", "JSON.RESP $key", "JSON.TOGGLE $key $.open",
        "JSON.NUMINCRBY $key $.count 2", "JSON.NUMMULTBY $key $.count 1", "JSON.NUMPOWBY $key $.count 1",
        "JSON.STRLEN $key $.name", """JSON.STRAPPEND $key $.name '"s"'""", "JSON.OBJKEYS $key $", "JSON.OBJLEN $key $",
        "JSON.ARRLEN $key $.items", "JSON.ARRINDEX $key $.items $number", "JSON.ARRAPPEND $key $.items $number",
        "JSON.ARRINSERT $key $.items $index $number", "JSON.ARRPOP $key $.items", "JSON.ARRTRIM $key $.items 1 -2",
        "JSON.DEBUG MEMORY $key",
    ],
    "series": [
        "TS.ADD $key $later $gauge", "TS.ADD $key $time $gauge", "TS.MADD $key $later $gauge $key2 $later $gauge",
        "TS.INCRBY $key 3 TIMESTAMP $later", "TS.DECRBY $key 3 TIMESTAMP $later", "TS.DEL $key $time $time", "TS.GET $key",
        "TS.INFO $key", "TS.RANGE $key $time + COUNT 20", "TS.RANGE $key - + AGGREGATION avg 600000",
        "TS.REVRANGE $key - + COUNT 20", "TS.CREATE $new LABELS name $name", "TS.ALTER $key RETENTION 0",
        "TS.CREATE $new ; TS.CREATERULE $key $new AGGREGATION max 60000 ; TS.DELETERULE $key $new",
        "TS.QUERYINDEX name=$name", "TS.MGET FILTER name=$name", "TS.MREVRANGE - + COUNT 5 FILTER name=$name",
        "TS.MRANGE - + AGGREGATION max 600000 FILTER name=$name GROUPBY name REDUCE sum",
    ],
    "bloom": [
        "BF.ADD $key $fresh", "BF.MADD $key 3x[$fresh]", "BF.INSERT $key ITEMS $fresh", "BF.EXISTS $key $member",
        "BF.MEXISTS $key 10x[$any_member]", "BF.CARD $key", "BF.INFO $key", "BF.SCANDUMP $key 1",
    ],
    "suggestions": ["FT.SUGADD $key $fresh $number", "FT.SUGGET $key item-1", "FT.SUGDEL $key $member", "FT.SUGLEN $key"],
    "cuckoo": [
        "CF.ADD $key $fresh", "CF.ADDNX $key $fresh", "CF.INSERT $key ITEMS 3x[$fresh]", "CF.INSERTNX $key ITEMS 3x[$fresh]",
        "CF.EXISTS $key $member", "CF.MEXISTS $key 10x[$any_member]", "CF.COUNT $key $member", "CF.DEL $key $member",
        "CF.COMPACT $key", "CF.INFO $key", "CF.SCANDUMP $key 1",
    ],
    "count_min": ["CMS.INCRBY $key $member 3", "CMS.QUERY $key 10x[$any_member]", "CMS.INFO $key", "CMS.MERGE $key 1 $key2"],
    "top_k": [
        "TOPK.ADD $key $any_member", "TOPK.INCRBY $key $any_member 20", "TOPK.QUERY $key $member", "TOPK.COUNT $key $member",
        "TOPK.LIST $key WITHCOUNT", "TOPK.INFO $key",
    ],
    "t_digest": [
        "TDIGEST.ADD $key $number", "TDIGEST.QUANTILE $key 0.5 0.99", "TDIGEST.CDF $key $number", "TDIGEST.RANK $key $number",
        "TDIGEST.REVRANK $key $number", "TDIGEST.BYRANK $key $index", "TDIGEST.BYREVRANK $key $index", "TDIGEST.MIN $key",
        "TDIGEST.MAX $key", "TDIGEST.TRIMMED_MEAN $key 0.1 0.9", "TDIGEST.INFO $key", "TDIGEST.MERGE $new 2 $key $key2",
        "TDIGEST.RESET $key",
    ],
    "index": [
        "FT.SEARCH people '@age:[500 9000]' SORTBY age", "FT.AGGREGATE people * GROUPBY 1 @team REDUCE COUNT 0",
        "FT.TAGVALS people team", "FT.INFO people", "HSET $key about $text",
    ],
}

# What runs once before the keys of a family are made.
SETUP = {"string": [["SCRIPT", "LOAD", READER], ["FUNCTION", "LOAD", "REPLACE", LIBRARY]], "index": parse(INDEX)}

# The commands on data that have no row, by the reason.
WITHOUT_ROW = {
    "they are for debugging": ["BF.DEBUG", "CF.DEBUG", "PFDEBUG"],
    "only slot moves and restores send it": ["TS.LOADCHUNK"],
    "they need another eviction policy, or run the handler of another row": ["OBJECT FREQ", "RESTORE-ASKING"],
    "it takes the chunks of BF.SCANDUMP in turn": ["BF.LOADCHUNK"],
    "they take the chunks of a sketch in turn": ["CF.LOADCHUNK", "CMS.LOADCHUNK", "TOPK.LOADCHUNK"],
}
