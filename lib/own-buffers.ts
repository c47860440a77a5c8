/**
 * Avoids retaining large buffers by accident. A Buffer that is a view keeps its whole underlying ArrayBuffer alive, so
 * long-lived bytes need their own memory.
 */

/**
 * Disables the pool from which Node.js allocates small buffers, for the whole process. The pool hands out views of
 * slabs of 64 KiB. Short-lived buffers, such as heartbeats, use up a slab before the next
 * long-lived one (a raft entry or a network record) is allocated. So each long-lived buffer would retain a whole slab.
 * Without the pool, an allocation takes a quarter of a microsecond longer.
 */
export function stopPoolingBuffers(): void {
  Buffer.poolSize = 0;
}

/** Returns a copy if the bytes are a part of something larger, such as the message that they were decoded from. */
export function copyIfView(bytes: Buffer): Buffer {
  if (bytes.length === bytes.buffer.byteLength) return bytes;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
