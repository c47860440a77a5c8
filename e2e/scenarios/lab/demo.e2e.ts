// Tier: rest
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { processesOf } from '../../lab/cgroups.js';
import { Lab } from '../../lab/lab.js';
import { CHECKOUT } from '../../lab/programs.js';
import { hear, patiently, show } from '../../lab/patience.js';
import { must, start } from '../../lab/run.js';
import { labDir } from '../../lab/state.js';
import { launchBrowser } from '../../page/browser.js';
import { STEP_PATIENCE, Tab } from '../../page/tab.js';

/** The program of `npm start`. */
const DEMO = [process.execPath, join(CHECKOUT, 'dist/e2e/demo.js')];

function assertGone(lab: string): void {
  assert.equal(processesOf(lab).size, 0);
  assert.ok(!existsSync(labDir(lab)));
}

/**
 * Runs the demo in a separate process. Each new line of output counts as news, so there is no limit for the total time.
 */
class Demo {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown[]>;
  readonly #said = { stdout: '', stderr: '' };
  #onText = (): void => undefined;

  constructor(t: TestContext, ...options: string[]) {
    this.#child = start([...DEMO, ...options]);
    this.#exited = once(this.#child, 'exit');
    for (const name of ['stdout', 'stderr'] as const) {
      this.#child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this.#said[name] += text;
        hear(() => text.split('\n'));
        this.#onText();
      });
    }
    t.after(show(() => this.#all()));
    t.after(async () => {
      this.#child.kill('SIGKILL');
      await this.#exited;
      await Lab.sweep();
    });
  }

  #all(): string {
    return `the demo said:\n${this.#said.stdout}\n${this.#said.stderr}`;
  }

  /** Resolves when the output matches `text`. Returns all standard output. */
  async until(text: RegExp): Promise<string> {
    const said = new Promise<void>((resolve, reject) => {
      this.#onText = () => text.test(this.#all()) && resolve();
      this.#onText();
      this.#exited.then(() => reject(new Error(`the demo ended before "${text.source}"\n${this.#all()}`)), reject);
    });
    await patiently(`the demo says "${text.source}"`, said);
    return this.#said.stdout;
  }

  /** Waits for the link with this number, counted from 1. */
  async link(number: number): Promise<string> {
    const told = await this.until(new RegExp(`(#token=\\S+\\s[^]*){${number}}`));
    return told.match(/http:\S+#token=\S+/g)?.[number - 1] ?? '';
  }

  pressEnter(): void {
    this.#child.stdin?.write('\n');
  }

  /** Sends Ctrl-C. Returns the exit code. */
  async interrupt(): Promise<unknown> {
    this.#child.kill('SIGINT');
    const [code] = await patiently('the demo removes everything', this.#exited);
    return code;
  }
}

test('demo: `npm start` runs to the end, stays until Ctrl-C, and its links and commands work', async (t) => {
  const lab = `demo-${process.pid}`;
  const demo = new Demo(t, '--lab', lab);
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const faults: Error[] = [];
  const open = async (link: string): Promise<Tab> => {
    const options = {
      origin: new URL(link).origin,
      patience: STEP_PATIENCE,
      onFault: (fault: Error) => faults.push(fault),
    };
    const tab = await Tab.create(browser, options);
    await tab.open(link);
    return tab;
  };
  const watcher = await open(await demo.link(1));
  const told = await demo.until(/Ctrl-C here removes everything/);
  assertStory(told);
  demo.pressEnter();
  for (const tab of [watcher, await open(await demo.link(2)), await open(await demo.link(3))]) {
    await tab.sees('3 of 4 nodes');
    await tab.close();
  }
  assert.deepEqual(faults, []);
  const pages = told.match(/http:\/\/127\.0\.0\.1:\d+$/gm) ?? [];
  const texts = await Promise.all(pages.map(async (page) => (await fetch(page)).text()));
  assert.match(texts[0] ?? '', /<h1>Tea or Coffee\?<\/h1>/);
  assert.match(texts[1] ?? '', /votes so far/);
  const hints = [...told.matchAll(/^ +(npm run lab .*)$/gm)].map(([, hint = '']) => hint);
  assert.ok(hints.length >= 6, told);
  // Skips the command that follows logs, because it would not end.
  for (const hint of hints.filter((each) => !each.includes('logs -f'))) {
    const output = await must(['bash', '-c', `${hint.replace('npm run', 'npm run --silent')}`], { cwd: CHECKOUT });
    if (hint.includes('/whoami')) assert.match(output, /"container":"voting_vote\./);
  }
  assert.equal(await demo.interrupt(), 0);
  assertGone(lab);
});

function assertStory(told: string): void {
  const times = (pattern: RegExp, count: number): void => assert.equal(told.match(pattern)?.length, count, told);
  times(/^\w+ \*? +h\d +Ready +Active/gm, 4 + 3);
  times(/^\w+ \*? +h\d +Down +Active/gm, 1);
  for (const task of ['db.1', 'redis.1', 'worker.1', 'vote.1', 'vote.2', 'result.1', 'result.2'])
    assert.match(told, new RegExp(`voting_${task} .* Running +Running`), told);
  // No vote fails, except while a host loses its power.
  assert.ok((told.match(/^\d+ votes taken, 0 not; .*$/gm)?.length ?? 0) >= 4, told);
  times(/^\d+ votes taken, \d+ not.*; \d+ by version 1, \d+ by version 2; by [3-6] tasks$/gm, 1);
  times(/^order more tea$/gm, 1);
  times(/^every vote that was taken is counted/gm, 3);
}

test('demo: Ctrl-C during the setup removes everything', async (t) => {
  const lab = `demo-stopped-${process.pid}`;
  const demo = new Demo(t, '--once', '--lab', lab);
  await demo.until(/swarm init/);
  assert.equal(await demo.interrupt(), 130);
  assertGone(lab);
});
