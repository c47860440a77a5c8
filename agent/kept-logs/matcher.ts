/**
 * Finds the lines that match a search pattern in a block (a batch of consecutive lines) of the task logs that this node
 * stores. Only short literal words are matched on the main thread; other patterns run in a worker thread. Patterns are
 * matched against the "visible" text, which is the text without colour escape sequences.
 */
import { once } from 'node:events';
import { Worker, type MessagePort } from 'node:worker_threads';
import { ESCAPE_BYTE, stripColours } from '../../lib/ansi.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { parseLiteralPattern } from '../../lib/literal-pattern.js';
import { Mutex } from '../../lib/mutex.js';
import { runWithTimeout } from '../../lib/timeout.js';
import { compilePattern, type LogPatternSource } from '../../model/logs/pattern.js';
import { LogBlock } from './block.js';
import { findRequiredWords } from './required-words.js';

export interface BlockMatcher {
  /** Returns the indexes of the matching lines, in ascending order. Throws LOG_PATTERN_SLOW. */
  match(block: LogBlock): Promise<number[]>;
  close(): void;
}

/**
 * The longest word that is searched for on the main thread. In the worst case, each byte of a block is compared with
 * each byte of the word.
 */
const WORD_LENGTH_MAX = 64;

/** Returns undefined for a pattern that needs a thread. */
export function createWordMatcher({ pattern, ignore_case }: LogPatternSource): BlockMatcher | undefined {
  const word = parseLiteralPattern(pattern);
  if (word === undefined || word.length > WORD_LENGTH_MAX) return undefined;
  if (ignore_case && !/^[ -~]*$/.test(word)) return undefined;
  const find = ignore_case || word === '' ? createCaseInsensitiveFinder([word]) : createExactFinder(Buffer.from(word));
  return { match: (block) => Promise.resolve(find(block)), close: () => undefined };
}

function createExactFinder(word: Buffer): (block: LogBlock) => number[] {
  return (block) => {
    const visible = toVisibleText(block);
    return listLinesWithMatch(visible, (from) => visible.text.indexOf(word, from));
  };
}

/**
 * Returns a function that finds the lines with any of these ASCII words, ignoring case. The empty word matches every
 * line.
 */
function createCaseInsensitiveFinder(words: readonly string[]): (block: LogBlock) => number[] {
  if (words.includes('')) return (block) => Array.from({ length: block.count }, (_, i) => i);
  const anyWord = new RegExp(words.map((word) => RegExp.escape(word)).join('|'), 'gi');
  return (block) => {
    const visible = toVisibleText(block);
    const text = visible.text.toString('latin1');
    return listLinesWithMatch(visible, (from) => {
      anyWord.lastIndex = from;
      return anyWord.exec(text)?.index ?? -1;
    });
  };
}

/** `find` returns the offset of the next match in the text, or -1. */
function listLinesWithMatch(visible: VisibleText, find: (from: number) => number): number[] {
  const lines: number[] = [];
  for (let line = 0, offset = find(0); offset >= 0; offset = find(visible.getOffset(++line))) {
    while (visible.getOffset(line + 1) <= offset) line++;
    lines.push(line);
  }
  return lines;
}

/**
 * Returns a matcher that runs in a worker thread. Even a linear-time match can take long, and only a thread can be
 * stopped in the middle of a line. `program` must call `serveMatchRequests`.
 */
export function createThreadMatcher(
  program: URL,
  patternSource: LogPatternSource,
  clock: Clock,
  signal: AbortSignal,
): BlockMatcher {
  const thread = new Worker(program, {
    workerData: { pattern: patternSource.pattern, ignore_case: patternSource.ignore_case },
  });
  const failed = new AbortController();
  thread.on('error', (error) => failed.abort(error));
  const mutex = new Mutex();
  const createTimeoutError = (): Error => swarmError('LOG_PATTERN_SLOW', { seconds: limits.log_pattern_ms / 1000 });
  const timeoutOptions = {
    ms: limits.log_pattern_ms,
    createTimeoutError,
    signal: AbortSignal.any([signal, failed.signal]),
  };
  const matchInThread = async (block: LogBlock, attemptSignal: AbortSignal): Promise<number[]> => {
    try {
      thread.postMessage(block.bytes);
      const [lines] = (await once(thread, 'message', { signal: attemptSignal })) as [number[]];
      return lines;
    } catch (error) {
      failed.abort(attemptSignal.reason ?? error); // else a late reply would count for the next block
      throw failed.signal.reason;
    }
  };
  // Every match contains one of these words. Checking here that a block has none of them is cheaper than copying the
  // block to the thread. If the words are too long to check here, the empty word is used, which matches every line.
  const words = findRequiredWords(patternSource.pattern);
  const findCandidates = createCaseInsensitiveFinder(words.join('').length <= WORD_LENGTH_MAX ? words : ['']);
  return {
    match: async (block) =>
      findCandidates(block).length === 0
        ? []
        : mutex.run(() =>
            runWithTimeout(clock, timeoutOptions, (attemptSignal) => matchInThread(block, attemptSignal)),
          ),
    close: () => {
      failed.abort(swarmError('CANCELLED', { why: 'the search has ended' }));
      void thread.terminate();
    },
  };
}

/** Runs in the worker thread. Replies to each block with the indexes of its matching lines. */
export async function serveMatchRequests(port: MessagePort, patternSource: LogPatternSource): Promise<void> {
  const matches = await compilePattern(patternSource);
  const findCandidates = createCaseInsensitiveFinder(findRequiredWords(patternSource.pattern));
  port.on('message', (bytes: Uint8Array) => {
    const block = new LogBlock(bytes);
    port.postMessage(findCandidates(block).filter((line) => matches(block.getData(line))));
  });
}

/** The text of a block without colours. The lines have the same indexes as in the block. */
type VisibleText = Pick<LogBlock, 'text' | 'getOffset'>;

/**
 * Strips colour escape sequences from a block of log lines. Searches match the text as the user sees it. A block
 * without colours is not copied. Latin-1 keeps all other bytes as they are, whatever their encoding.
 */
function toVisibleText(block: LogBlock): VisibleText {
  if (!block.text.includes(ESCAPE_BYTE)) return block;
  const raw = block.text.toString('latin1');
  const starts = [0];
  let text = '';
  for (let line = 0; line < block.count; line++) {
    text += stripColours(raw.slice(block.getOffset(line), block.getOffset(line + 1)));
    starts.push(text.length);
  }
  return { text: Buffer.from(text, 'latin1'), getOffset: (line) => starts[line] ?? text.length };
}
