import { createInterface } from 'node:readline/promises';
import { text } from 'node:stream/consumers';
import { Writable, type Readable } from 'node:stream';

/** Standard input, or a replacement for it. */
type Input = Readable & { isTTY?: boolean };

/**
 * Shows `prompt`, and returns a line from the terminal without showing it. Returns all of `input` if that is not a
 * terminal. Rejects with an AbortError on Ctrl-C.
 */
export async function readSecret(prompt: string, input: NodeJS.ReadStream, output: Writable): Promise<string> {
  if (!input.isTTY) return text(input);
  output.write(prompt);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  try {
    return await ask('', input, nowhere); // readline echoes what the user types, so its output is discarded
  } finally {
    output.write('\n');
  }
}

/**
 * Shows `prompt`, and returns a line that the user types. Returns the first line of `input` if that is not a terminal.
 * Rejects with an AbortError on Ctrl-C. On a terminal, returns "" as soon as `giveUp` is aborted.
 */
export async function readLine(prompt: string, input: Input, output: Writable, giveUp?: AbortSignal): Promise<string> {
  if (input.isTTY) return ask(prompt, input, output, giveUp);
  output.write(prompt);
  let read = '';
  for await (const chunk of input.setEncoding('utf8') as AsyncIterable<string>) {
    read += chunk;
    if (chunk.includes('\n')) break; // the output of yes(1) has no end
  }
  const [line = ''] = read.split('\n');
  output.write('\n');
  return line;
}

async function ask(prompt: string, input: Input, output: Writable, giveUp?: AbortSignal): Promise<string> {
  const lines = createInterface({ input, output, terminal: true });
  const stop = new AbortController();
  lines.once('SIGINT', () => stop.abort());
  lines.once('close', () => stop.abort()); // Ctrl-D
  giveUp?.addEventListener('abort', () => stop.abort());
  try {
    return await lines.question(prompt, { signal: stop.signal });
  } catch (error) {
    if (giveUp?.aborted) return '';
    throw error;
  } finally {
    lines.close();
  }
}
