import protobuf from 'protobufjs/minimal.js';
import { bytesBetween, sizeOf, type Pieces } from '../lib/pieces.js';
import { endOf, SIZED } from './codec.js';

/** The longest possible start of a field: its tag, and a varint or a length. */
const FIELD_HEAD_BYTES_MAX = 5 + 10;

/**
 * Splits an encoded message between its fields, so that each part can be decoded as a message of the same type. A part
 * ends with the field that reaches `partBytes`. If the message is truncated, decoding its last part fails.
 */
export function* partsOf(message: Pieces, bytes: number): Generator<Buffer, void> {
  const size = sizeOf(message);
  for (let start = 0; start < size;) {
    const reader = protobuf.Reader.create(bytesBetween(message, start, start + bytes + FIELD_HEAD_BYTES_MAX));
    while (reader.pos < Math.min(bytes, reader.len)) {
      const wire = reader.uint32() & 7;
      if (wire === SIZED) reader.pos = endOf(reader);
      else reader.skipType(wire);
    }
    yield bytesBetween(message, start, start + reader.pos);
    start += reader.pos;
  }
}
