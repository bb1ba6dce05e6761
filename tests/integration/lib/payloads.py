"""Payloads of DUMP that no server has made."""


def of_version(payload: bytes, version: int) -> bytes:
    """Replaces the last ten bytes with this version and the right checksum."""
    body, crc = payload[:-10] + version.to_bytes(2, "little"), 0
    for byte in body:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x95AC9329AC4BC9B5 if crc & 1 else 0)
    return body + crc.to_bytes(8, "little")
