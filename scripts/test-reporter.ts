import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';
import { counters } from '../e2e/lab/counters.js';
import { processTimes, TICKS_PER_SECOND } from '../e2e/lab/processes.js';

/*
 * Runs in a test process as its reporter, and sends the results to the process that started it (test-file.ts).
 */

export type TestReport =
  | { type: 'begun'; name: string }
  | { type: 'passed'; name: string; seconds: number }
  | { type: 'failed'; name: string; reason: string }
  | { type: 'skipped'; name: string; reason: string }
  /** What a test has passed to `t.diagnostic`, such as a seed or a measured time. */
  | { type: 'diagnostic'; message: string }
  /** An error outside of any test, such as one after the last test. */
  | { type: 'warned'; message: string };

/** The last message: seconds of processor time of the process, and of its children that have ended. */
export interface Used {
  type: 'used';
  own: number;
  children: number;
  polls: number;
}

export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  process.on('disconnect', () => process.exit(1)); // no process reads the results any more
  process.channel?.unref();
  for await (const event of events) {
    const told = toTestReport(event);
    if (told) process.send?.(told);
  }
  const { user, system } = process.cpuUsage();
  const children = (processTimes('/proc/self')?.children ?? 0) / TICKS_PER_SECOND;
  process.send?.({ type: 'used', own: (user + system) / 1e6, children, polls: counters.polls } satisfies Used);
  yield ''; // no output for people: the other process prints the results
}

function toTestReport({ type, data }: TestEvent): TestReport | undefined {
  switch (type) {
    case 'test:dequeue':
      return { type: 'begun', name: data.name };
    case 'test:fail': {
      const { name, details } = data;
      if (isOfSubtests(details.error)) return undefined;
      return { type: 'failed', name, reason: describeFailure(details.error) };
    }
    case 'test:pass': {
      const { name, skip, details } = data;
      if (isSuite(details)) return undefined;
      if (skip === undefined || skip === false) return { type: 'passed', name, seconds: details.duration_ms / 1000 };
      return { type: 'skipped', name, reason: typeof skip === 'string' ? skip : '' };
    }
    case 'test:diagnostic':
      if (/^(Warning|Error)/.test(data.message)) return { type: 'warned', message: data.message };
      // Node.js reports its own totals as diagnostics at the start of the file.
      return data.line === undefined || (data.line === 1 && data.column === 1)
        ? undefined
        : { type: 'diagnostic', message: data.message };
    default:
      return undefined;
  }
}

const isSuite = (details: object): boolean => 'type' in details && details.type === 'suite';

/** A test whose subtests failed says no more than the subtests. */
const isOfSubtests = (error: Error): boolean => 'failureType' in error && error.failureType === 'subtestsFailed';

function describeFailure(error: Error): string {
  const { cause } = error;
  if (cause instanceof Error) return formatStack(cause);
  return typeof cause === 'string' ? cause : inspect(cause ?? error.message);
}

const NODE_INTERNAL_FRAME = /^\s+at (.* \(|async )?node:/;

/** Includes the causes, because "fetch failed" alone says nothing. */
function formatStack(error: Error): string {
  const lines = (error.stack ?? error.message).split('\n').filter((line) => !NODE_INTERNAL_FRAME.test(line));
  if (error.cause instanceof Error) lines.push(`caused by ${formatStack(error.cause)}`);
  return lines.join('\n');
}
