/** A view keeps all the memory that it is a part of. So bytes that stay for long must have their own. */

/**
 * Turns off the pool from which Node.js cuts small buffers, for the whole process. Its slabs have 8 KiB, or 64 KiB in
 * Node.js 24. Between two raft entries or network records, heartbeats use up a slab, so each of those would keep a
 * whole one. Without the pool, a buffer takes a quarter of a microsecond more.
 */
export function stopPoolingBuffers(): void {
  Buffer.poolSize = 0;
}

/** Returns a copy if the bytes are a part of something larger, such as the message that they were decoded from. */
export function owned(bytes: Buffer): Buffer {
  if (bytes.length === bytes.buffer.byteLength) return bytes;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
