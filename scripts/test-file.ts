import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { PATIENCE_S, Silence, type Waiting } from '../e2e/lab/patience.js';
import type { ProgramUse, UsedByLab } from '../e2e/lab/accounting.js';
import { withoutExtraRoots } from '../e2e/lab/extra-roots.js';
import { NO_DOWNLOADS } from '../e2e/lab/no-downloads.js';
import type { Costs } from './test-costs.js';
import type { Times } from './test-record.js';
import type { TestReport, Used } from './test-reporter.js';

const REPORTER = join(import.meta.dirname, 'test-reporter.js');
const COMPILE_CACHE = import.meta.resolve('./test-cache.js');
/** How many characters of a file's output to keep for its failure. */
const KEPT = 4000;
/**
 * A process that gets less than this share of a processor is idle. One that works gets more, even on the busiest
 * machine.
 */
const REST = 0.02;
/**
 * The share of the time that counts while a file waits without news. Each of its waits ends by itself, but they could
 * follow each other forever.
 */
const WAITING = 0.25;

export interface Outcome {
  times: Times;
  costs: Costs;
  /** False if a test has failed or was skipped. */
  hasPassed: boolean;
}

type Message = TestReport | Waiting | Used | UsedByLab;

/** Runs one test file in its own process, and ends it when it hangs: see e2e/lab/patience.ts. */
export class TestFile {
  readonly #child: ChildProcess;
  readonly #onTold: (told: TestReport) => void;
  readonly #silence = new Silence();
  /** The test that began last. */
  #test = '';
  #hasFailed = false;
  #hasSkipped = false;
  #isWaiting = false;
  readonly #used = { own: 0, children: 0, labs: 0, polls: 0 };
  readonly #programs: ProgramUse[] = [];
  #output = '';
  /** Resolves when the process has ended. */
  readonly ended: Promise<Outcome>;

  /** `output`: whether to show what the file prints. `variables`: additions to its environment. */
  constructor(path: string, output: boolean, onTold: (told: TestReport) => void, variables: NodeJS.ProcessEnv = {}) {
    this.#onTold = onTold;
    const begin = performance.now();
    const flags = [`--import=${COMPILE_CACHE}`, `--test-reporter=${REPORTER}`, '--test-reporter-destination=stdout'];
    const { NODE_TEST_CONTEXT: _, ...env } = withoutExtraRoots({ ...process.env, ...NO_DOWNLOADS, ...variables });
    env['GOGC'] ??= '400'; // the engines and their many short processes collect garbage less often
    this.#child = spawn(process.execPath, [...flags, path], { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], env });
    this.#child.on('message', (message) => this.hear(message as Message));
    for (const name of ['stdout', 'stderr'] as const) {
      this.#child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this.#silence.break();
        this.#output = (this.#output + text).slice(-KEPT);
        if (output) process[name].write(text);
      });
    }
    this.ended = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('close', (code, signal) => {
        const how = signal ?? `exit code ${code}`;
        if (code !== 0 && !this.#hasFailed) this.#fail(`the file itself`, `${how}\n${this.#output}`);
        const { own, children, labs, polls } = this.#used;
        // Not their sum, because commands in a lab are children too.
        const times = { wall: (performance.now() - begin) / 1000, processor: own + Math.max(children, labs) };
        const costs = { total: times.processor, own, polls, programs: this.#programs };
        resolve({ times, costs, hasPassed: !this.#hasFailed && !this.#hasSkipped });
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Counts time that has passed. `worked`: the seconds of processor time that the process got meanwhile. */
  pass(seconds: number, worked: number): void {
    const silent = this.#isWaiting ? seconds * WAITING : worked < seconds * REST ? seconds : worked;
    this.#isWaiting = false;
    if (!this.#silence.pass(silent)) return;
    this.#fail(this.#test, `hangs: ended after ${PATIENCE_S / 60} minutes or more without news\n${this.#output}`);
    this.#child.kill('SIGKILL');
  }

  /** Handles a message of the process. */
  hear(message: Message): void {
    if (message.type === 'used') {
      [this.#used.own, this.#used.children, this.#used.polls] = [message.own, message.children, message.polls];
      return;
    }
    if (message.type === 'used by lab') {
      this.#used.labs += message.seconds;
      this.#programs.push(...message.programs);
      return;
    }
    if (message.type === 'waiting') {
      this.#isWaiting = true;
      if (message.news) this.#silence.break();
      return;
    }
    this.#silence.break();
    if (message.type === 'begun') this.#test = message.name;
    if (message.type === 'failed') this.#hasFailed = true;
    if (message.type === 'skipped') this.#hasSkipped = true;
    this.#onTold(message);
  }
  #fail(name: string, reason: string): void {
    this.#hasFailed = true;
    this.#onTold({ type: 'failed', name, reason });
  }
}
