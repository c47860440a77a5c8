import { isUtf8 } from 'node:buffer';
import { createInterface } from 'node:readline/promises';
import { text } from 'node:stream/consumers';
import { Writable, type Readable } from 'node:stream';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';

/** Standard input, or a replacement for it. */
type Input = Readable & { isTTY?: boolean };

/**
 * Shows `prompt`, and returns a line from the terminal without echoing it. If `input` is not a terminal, returns all of
 * the input. Rejects with an AbortError on Ctrl-C. With `isExact`, keeps a byte-order mark, and throws USAGE rather
 * than alter or truncate the input.
 */
export async function readSecret(
  prompt: string,
  input: Input,
  output: Writable,
  { isExact = false } = {},
): Promise<string> {
  if (!input.isTTY) return isExact ? readExactText(input) : text(input);
  output.write(prompt);
  const discardedOutput = new Writable({ write: (_chunk, _encoding, done) => done() });
  try {
    const line = await promptOnTerminal('', input, discardedOutput); // readline echoes what the user types, so its output is discarded
    if (isExact) checkTypedLine(line);
    return line;
  } finally {
    output.write('\n');
  }
}

const NOT_UTF8 = 'the input is not valid UTF-8: convert it, or encode it as base64';

async function readExactText(input: Input): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > limits.text_file_bytes_max)
      throw swarmError('USAGE', { why: `the input is larger than ${limits.text_file_bytes_max} bytes` });
  }
  const bytes = Buffer.concat(chunks);
  if (!isUtf8(bytes)) throw swarmError('USAGE', { why: NOT_UTF8 });
  return bytes.toString();
}

function checkTypedLine(line: string): void {
  if (line.includes('\ufffd')) throw swarmError('USAGE', { why: NOT_UTF8 });
  if (/^-----BEGIN [^-]+-----$/.test(line))
    throw swarmError('USAGE', { why: 'the prompt reads only one line. Give the key on stdin, with "<FILE"' });
}

/**
 * Shows `prompt`, and returns a line that the user types. Returns the first line of `input` if that is not a terminal.
 * Rejects with an AbortError on Ctrl-C. On a terminal, returns "" as soon as `signal` is aborted.
 */
export async function readLine(prompt: string, input: Input, output: Writable, signal?: AbortSignal): Promise<string> {
  if (input.isTTY) return promptOnTerminal(prompt, input, output, signal);
  output.write(prompt);
  let buffered = '';
  for await (const chunk of input.setEncoding('utf8') as AsyncIterable<string>) {
    buffered += chunk;
    if (chunk.includes('\n')) break; // the input may be endless, as with yes(1)
  }
  const [line = ''] = buffered.split('\n');
  output.write('\n');
  return line;
}

async function promptOnTerminal(prompt: string, input: Input, output: Writable, signal?: AbortSignal): Promise<string> {
  const readline = createInterface({ input, output, terminal: true });
  const stop = new AbortController();
  readline.once('SIGINT', () => stop.abort());
  readline.once('close', () => stop.abort()); // Ctrl-D
  signal?.addEventListener('abort', () => stop.abort());
  try {
    return await readline.question(prompt, { signal: stop.signal });
  } catch (error) {
    if (signal?.aborted) return '';
    throw error;
  } finally {
    readline.close();
  }
}
