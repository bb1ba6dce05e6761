"""Key -> slot, for choosing keys: CRC16 (XMODEM) of the key or of its hash tag, modulo 16384."""

import binascii


def crc16(data):
    return binascii.crc_hqx(data, 0)


def slot_of(key):
    key = key.encode() if isinstance(key, str) else key
    start = key.find(b"{")
    if start >= 0:
        end = key.find(b"}", start + 1)
        if end > start + 1:
            key = key[start + 1:end]
    return crc16(key) % 16384


def names_in(first, last, count, prefix="k", start=0):
    """So many keys whose slots are in that range."""
    found = []
    number = start
    while len(found) < count:
        name = f"{prefix}{number}"
        number += 1
        if first <= slot_of(name) <= last:
            found.append(name)
    return found
