"""What Valkey 9.1 has beyond grammar.py, in the same notation."""

from . import units
from .steps import Unit, plain

FIELDS = "FIELDS ( =1 {field} | =2 {field} {field} | =4 {field} {field} {field} {field} )"
PAIRS = "FIELDS ( =1 {field} {val} | =3 {field} {val} {field} {val} {field} {val} )"
CONDITION = "[75 ( NX | XX | GT | LT | XX GT | LT XX ) ]"
EXPIRY = "EX {seconds} | PX {milliseconds} | EXAT {future} | PXAT {futurems}"
POLYGON = "BYPOLYGON ( =3 CORNER CORNER CORNER | =5 CORNER CORNER CORNER CORNER CORNER )".replace("CORNER", "{lon} {lat}")
ORDER = "[ ( ASC | DESC ) ] [ COUNT {positive} [60 ANY ] ]"
LOG = "( SLOW | LARGE-REQUEST | LARGE-REPLY )"
FILTERS = " ".join(f"[90 ( {name} | NOT-{name} ) {value} ]" for name, value in {
    "ID": "=99998 =99999", "TYPE": "( NORMAL | PRIMARY )", "USER": "=default", "ADDR": "=1.2.3.4:5", "LADDR": "=1.2.3.4:5",
    "NAME": "{word}", "FLAGS": "=N", "LIB-NAME": "{word}", "LIB-VER": "{word}", "DB": "=0", "CAPA": "=r",
    "IP": "=127.0.0.1"}.items())

LINES = f"""
2 set {{str}} {{plain}} < IFEQ {{plain}} [30 GET ] [ ( {EXPIRY} | KEEPTTL ) ] >
1 set {{str}} {{plain}}
1 delifeq {{str}} {{plain}}
2 msetex ( =1 {{str}} {{val}} | =2 {{str}} {{val}} {{str}} {{val}} ) < [ ( NX | XX ) ] [80 ( {EXPIRY} | KEEPTTL ) ] >
0.3 bitcount {{bit}} {{index}}
1.5 hexpire {{hash}} {{seconds}} {CONDITION} {FIELDS}
1.5 hpexpire {{hash}} {{milliseconds}} {CONDITION} {FIELDS}
1.5 hexpireat {{hash}} {{at}} {CONDITION} {FIELDS}
1.5 hpexpireat {{hash}} {{atms}} {CONDITION} {FIELDS}
1 httl {{hash}} {FIELDS}
1 hpttl {{hash}} {FIELDS}
1 hexpiretime {{hash}} {FIELDS}
1 hpexpiretime {{hash}} {FIELDS}
1 hpersist {{hash}} {FIELDS}
1 hgetdel {{hash}} {FIELDS}
2 hgetex {{hash}} [85 ( {EXPIRY} | EXAT {{at}} | PERSIST ) ] {FIELDS}
3 hsetex {{hash}} < [30 ( NX | XX ) ] [30 ( FNX | FXX ) ] [85 ( {EXPIRY} | EXAT {{at}} | KEEPTTL ) ] > {PAIRS}
1 zrank {{zset}} {{member}} WITHSCORE
1 zrevrank {{zset}} {{member}} WITHSCORE
1 geosearch {{geo}} < {POLYGON} {ORDER} [ WITHCOORD ] [ WITHDIST ] [ WITHHASH ] >
1 geosearchstore {{geo}} {{geo}} < {POLYGON} {ORDER} >
0.5 geosearchstore {{zset}} {{geo}} {POLYGON} STOREDIST
0.3 xread STREAMS {{stream}} =+
0.5 cluster|flushslot {{slot}} [80 ( SYNC | ASYNC ) ]
0.3 cluster|myshardid
0.8 cluster|slot-stats ( SLOTSRANGE =1179 =1181 | ORDERBY KEY-COUNT LIMIT =1 ( ASC | DESC ) )
0.3 client|capa =redirect
0.3 client|import-source OFF
0.4 client|no-touch ( ON | OFF )
0.4 client|setinfo ( LIB-NAME | LIB-VER ) {{word}}
1 client|kill < MAXAGE =100000 [ IDLE =5 ] SKIPME YES {FILTERS} >
1 client|list < [ MAXAGE =100000 ] [ IDLE =5 ] SKIPME ( YES | NO ) {FILTERS} >
0.6 commandlog|get {{count}} {LOG}
0.6 commandlog|len {LOG}
0.6 commandlog|reset {LOG}
0.3 commandlog|help
0.3 waitaof =0 =0 =0
"""
SCRIPTS = [b"return server.call('SET', KEYS[1], ARGV[1] / 10)", b"return server == redis", b"return type(os.clock())",
           b"return server.pcall('ZADD', KEYS[1], ARGV[1] / 7, ARGV[1] * 1e7)",
           *(b"local r = {} for k in pairs(%b) do r[#r + 1] = k end table.sort(r) return r" % name
             for name in (b"_G", b"server", b"os"))]


def scan_names(g):
    name, kind, word = g.rng.choice([("hscan", "hash", b"NOVALUES"), ("zscan", "zset", b"NOSCORES")])
    return units.scan(name, (name.upper().encode(), g.key(kind)), [*units.scan_options(g.rng), word])


def scan_cluster(g):
    options = units.scan_options(g.rng, [b"string", b"hash"]) + g.rng.choice([[], [b"SLOT", b"1180"]])
    return units.scan("clusterscan", (b"CLUSTERSCAN",), options)


def server_scripts(g):
    return Unit([plain("eval", g.rng.choice(SCRIPTS), 1, g.key(g.rng.choice(["str", "zset"])), g.rng.randrange(50)),
                 plain("script|load", "return 1"), plain("script|show", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db")])


UNITS = [(3, scan_names), (2, scan_cluster), (3, server_scripts)]
