import { StringDecoder } from 'node:string_decoder';

/** Yields the lines of a stream as they arrive. Rejects if the stream breaks off. */
export async function* readLines(stream: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  let partialLine = '';
  for await (const bytes of stream) {
    const parts = (partialLine + decoder.write(bytes)).split('\n');
    partialLine = parts.pop() ?? '';
    yield* parts;
  }
  if (partialLine !== '') yield partialLine;
}

/** Parses a stream with one JSON value on each line. Throws the stream's errors. */
export async function* readJsonLines(stream: AsyncIterable<Buffer>): AsyncGenerator<unknown> {
  for await (const line of readLines(stream)) if (line.trim() !== '') yield JSON.parse(line);
}
