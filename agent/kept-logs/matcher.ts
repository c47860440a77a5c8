/**
 * Finds the lines of a block of logs that match a search pattern. Only short literal words are matched on the main
 * thread; other patterns run in a worker thread.
 */
import { once } from 'node:events';
import { Worker, type MessagePort } from 'node:worker_threads';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { Mutex } from '../../lib/mutex.js';
import { inTime } from '../../lib/within.js';
import { literalOf } from '../../lib/literal-pattern.js';
import { compilePattern, type PatternText } from '../../model/logs/pattern.js';
import { Block } from './block.js';
import { visibleText, type VisibleText } from './visible-text.js';
import { wordsOf } from './words.js';

export interface Matcher {
  /** Returns the indexes of the matching lines, in ascending order. Throws LOG_PATTERN_SLOW. */
  match(block: Block): Promise<number[]>;
  close(): void;
}

/** In the worst case, each byte of a block is compared with each byte of the word. */
const WORD_LENGTH_MAX = 64;

/** Returns undefined for a pattern that needs a thread. */
export function wordMatcher({ pattern, ignore_case }: PatternText): Matcher | undefined {
  const word = literalOf(pattern);
  if (word === undefined || word.length > WORD_LENGTH_MAX) return undefined;
  if (ignore_case && !/^[ -~]*$/.test(word)) return undefined;
  const find = ignore_case || word === '' ? anyCaseFinder([word]) : exactFinder(Buffer.from(word));
  return { match: (block) => Promise.resolve(find(block)), close: () => undefined };
}

function exactFinder(word: Buffer): (block: Block) => number[] {
  return (block) => {
    const visible = visibleText(block);
    return linesWith(visible, (from) => visible.text.indexOf(word, from));
  };
}

/** Returns a function that finds the lines with any of these ASCII words, ignoring case. */
function anyCaseFinder(words: readonly string[]): (block: Block) => number[] {
  if (words.includes('')) return (block) => Array.from({ length: block.count }, (_, i) => i);
  const any = new RegExp(words.map((word) => word.replace(/\W/g, '\\$&')).join('|'), 'gi');
  return (block) => {
    const visible = visibleText(block);
    const text = visible.text.toString('latin1');
    return linesWith(visible, (from) => {
      any.lastIndex = from;
      return any.exec(text)?.index ?? -1;
    });
  };
}

/** `find` returns the offset of the next match in the text, or -1. */
function linesWith(visible: VisibleText, find: (from: number) => number): number[] {
  const lines: number[] = [];
  for (let line = 0, at = find(0); at >= 0; at = find(visible.start(++line))) {
    while (visible.start(line + 1) <= at) line++;
    lines.push(line);
  }
  return lines;
}

/**
 * Even a linear-time match can take long, and only a thread can be stopped in the middle of a line. `program` must call
 * `serveMatchRequests`.
 */
export function threadMatcher(program: URL, text: PatternText, clock: Clock, signal: AbortSignal): Matcher {
  const thread = new Worker(program, { workerData: { pattern: text.pattern, ignore_case: text.ignore_case } });
  const failed = new AbortController();
  thread.on('error', (error) => failed.abort(error));
  const mutex = new Mutex();
  const late = (): Error => swarmError('LOG_PATTERN_SLOW', { seconds: limits.log_pattern_ms / 1000 });
  const limit = { ms: limits.log_pattern_ms, late, signal: AbortSignal.any([signal, failed.signal]) };
  const ask = async (block: Block, over: AbortSignal): Promise<number[]> => {
    try {
      thread.postMessage(block.bytes);
      const [lines] = (await once(thread, 'message', { signal: over })) as [number[]];
      return lines;
    } catch (error) {
      failed.abort(over.reason ?? error); // else a late reply would count for the next block
      throw failed.signal.reason;
    }
  };
  // Copying a block to the thread costs more than checking here that it lacks all the words that the pattern requires.
  const words = wordsOf(text.pattern);
  const candidates = anyCaseFinder(words.join('').length <= WORD_LENGTH_MAX ? words : ['']);
  return {
    match: async (block) =>
      candidates(block).length === 0 ? [] : mutex.run(() => inTime(clock, limit, (over) => ask(block, over))),
    close: () => {
      failed.abort(swarmError('CANCELLED', { why: 'the search has ended' }));
      void thread.terminate();
    },
  };
}

/** Runs in the worker thread. Replies to each block with the indexes of its matching lines. */
export async function serve(port: MessagePort, text: PatternText): Promise<void> {
  const matches = await compilePattern(text);
  const candidates = anyCaseFinder(wordsOf(text.pattern));
  port.on('message', (bytes: Uint8Array) => {
    const block = new Block(bytes);
    port.postMessage(candidates(block).filter((line) => matches(block.data(line))));
  });
}
