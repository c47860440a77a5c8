import protobuf from 'protobufjs/minimal.js';
import { copyPiecesRange, countPiecesBytes, type BufferList } from '../lib/pieces.js';
import { readValueEnd, LENGTH_DELIMITED } from './codec.js';

/** The longest possible start of a field: its tag, and a varint or a length. */
const FIELD_HEAD_BYTES_MAX = 5 + 10;

/**
 * Splits an encoded protobuf message, which is given as a list of buffers, between its fields, so that each part can be
 * decoded as a message of the same type. A part ends with the field that reaches `partBytes`. If the message is
 * truncated, decoding its last part fails.
 */
export function* splitMessage(message: BufferList, partBytes: number): Generator<Buffer, void> {
  const size = countPiecesBytes(message);
  for (let start = 0; start < size;) {
    const reader = protobuf.Reader.create(copyPiecesRange(message, start, start + partBytes + FIELD_HEAD_BYTES_MAX));
    while (reader.pos < Math.min(partBytes, reader.len)) {
      const wire = reader.uint32() & 7;
      if (wire === LENGTH_DELIMITED) reader.pos = readValueEnd(reader);
      else reader.skipType(wire);
    }
    yield copyPiecesRange(message, start, start + reader.pos);
    start += reader.pos;
  }
}
