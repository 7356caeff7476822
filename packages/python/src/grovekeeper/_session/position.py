"""Varints, and the cursors that consist of them."""

Position = tuple[int, int]
"""A decoded cursor: every change up to this zxid and ordinal has been seen."""

_CURSOR_VERSION = b"\x01"
_END_OF_ZXID = 0xFFFFFFFF
_ONE_BYTE = [bytes((value,)) for value in range(128)]


def varint(value: int) -> bytes:
    if value < 0x80:
        return _ONE_BYTE[value]
    encoded = []
    while value >= 0x80:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


def after(zxid: int) -> Position:
    """Returns the position after all changes of a zxid."""
    return zxid, _END_OF_ZXID


def cursor_of(position: Position) -> bytes:
    return _CURSOR_VERSION + varint(position[0]) + varint(position[1])


def position_of(cursor: bytes) -> Position:
    """Decodes a cursor that a replica has sent."""
    values, value, shift = [], 0, 0
    for byte in cursor[1:]:
        value, shift = value | (byte & 0x7F) << shift, shift + 7
        if byte < 0x80:
            values.append(value)
            value = shift = 0
    return values[0], values[1]
