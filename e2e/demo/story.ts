import { once } from 'node:events';
import { must } from '../../lib/assert.js';
import type { Image } from '../images/image.js';
import type { Lab } from '../lab/lab.js';
import { patiently } from '../lab/patience.js';
import { Registry } from '../lab/registry.js';
import { until } from '../lab/run.js';
import { Load, PATIENT, type LoadOptions } from '../load/load.js';
import type { Summary } from '../load/report.js';

/** The steps of the demonstration of `npm start`. Each builds on those above it. */

export const HOSTS = 4;
export const STACK = 'voting';
export const STACK_FILE = 'stackfiles/examples/voting-app.yml';
export const VOTE = { port: 5000, service: `${STACK}_vote` };
export const RESULT = { port: 5001 };
const NOTES = { stack: 'notes', service: 'notes_book', file: 'e2e/demo/notes.yml', text: 'order more tea' };
/** Not the usual port 5000, because the page for voting uses it. */
const REGISTRY_PORT = 6000;
/** Votes per second. */
const RATE = 50;
/** Options for voters while a host fails. Requests to a task on that host get no answer. */
const IMPATIENT = { most: Infinity, timeout: 3000 };

export const say = (line: string): void => console.error(`\n==> ${line}`);

export class Story {
  readonly #lab: Lab;
  #registry = '';
  /** Number of votes that voters saw confirmed. */
  #taken = 0;
  #off = '';

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** HOST:PORT of the registry. */
  get registry(): string {
    return this.#registry;
  }
  /** The host that has been powered off. */
  get off(): string {
    return this.#off;
  }

  async formCluster(): Promise<void> {
    await Promise.all(this.#lab.hosts.map(({ name }) => this.#lab.startSwarmd(name)));
    const first = this.#lab.address('h1');
    await this.#show('h1', 'init', '--advertise-addr', first);
    const token = async (role: string): Promise<string> =>
      (await this.#lab.swarm('h1', ['join-token', '-q', role])).trim();
    const tokens = { manager: await token('manager'), worker: await token('worker') };
    for (const [host, role] of [
      ['h2', 'manager'],
      ['h3', 'manager'],
      ['h4', 'worker'],
    ] as const) {
      await this.#show(host, 'join', '--token', tokens[role], `${first}:2377`);
    }
    await this.#show('h1', 'node', 'update', '--label-add', 'data=true', 'h1');
  }

  async deploy(images: readonly Image[]): Promise<void> {
    say('a registry on h1, and in it the images of the app, made of files of this machine');
    const registry = await Registry.start(this.#lab, 'h1', { login: false, port: REGISTRY_PORT });
    this.#registry = registry.addr;
    for (const name of await registry.add(images)) console.log(name);
    await this.#run('h1', ['env', `REGISTRY=${this.#registry}`, 'swarm', 'stack', 'deploy', '-c', STACK_FILE, STACK]);
    await this.#show('h1', 'node', 'ls');
    await this.#show('h1', 'stack', 'ps', STACK);
  }

  async vote(): Promise<void> {
    say(`300 people vote at port ${VOTE.port} of h4; how it stands, at port ${RESULT.port} of h3`);
    const tea = await this.#people('h2', 'h4', 'a', { count: 200 });
    const coffee = await this.#people('h3', 'h4', 'b', { count: 100 });
    this.#told(await tea.done());
    this.#told(await coffee.done());
    await this.#stands('h2', 'h3');
  }

  async scaleAndRoll(): Promise<void> {
    say(`more people vote, ${RATE} a second at h3, all the while`);
    const load = await this.#people('h4', 'h3', 'b');
    await this.#show('h1', 'service', 'scale', `${VOTE.service}=3`);
    await this.#show('h1', 'service', 'update', '--image', `${this.#registry}/vote:2`, VOTE.service);
    await load.more(1);
    this.#told(await load.stop());
    await this.#stands('h2', 'h4');
  }

  async drain(): Promise<void> {
    say('people vote on, at h3; h4 is emptied, as for maintenance, and then takes tasks again');
    const load = await this.#people('h2', 'h3', 'a');
    await this.#show('h1', 'node', 'update', '--availability', 'drain', '--wait', 'h4');
    await this.#show('h1', 'node', 'update', '--availability', 'active', 'h4');
    await load.more(1);
    this.#told(await load.stop());
  }

  /** Needs the image of restic on the hosts. */
  async takeNotes(): Promise<void> {
    const victim = await this.#chooseVictim();
    say(`a notebook on ${victim}; nobody has set up backups`);
    const label = (host: string) => this.#lab.swarm('h1', ['node', 'update', '--label-add', 'notes=true', host]);
    await label(victim);
    await this.#show('h1', 'stack', 'deploy', '--quiet', '--resolve-image', 'never', '-c', NOTES.file, NOTES.stack);
    await label('h1');
    await this.#show('h1', 'exec', NOTES.service, 'sh', '-c', `echo ${NOTES.text} >/pages/monday`);
    say('its first backup would follow by itself in a minute or two, so ask for it now');
    await this.#show('h1', 'stack', 'backup', NOTES.stack);
  }

  async restoreNotes(): Promise<void> {
    say(`the notebook waits for its data; if ${this.#off} is gone for good, one command brings it back`);
    await this.#show('h1', 'node', 'restore', '--yes', this.#off);
    await until('the notebook runs again', async () => (await this.#hostsOf(NOTES.service)).includes('h1'));
    await this.#show('h1', 'exec', NOTES.service, 'cat', '/pages/monday');
  }

  async #chooseVictim(): Promise<string> {
    const hosts = await this.#hostsOf(VOTE.service);
    return must(hosts.filter((host) => host !== 'h1').at(-1), 'a host with a task of vote beside h1');
  }

  async loseHost(): Promise<void> {
    const victim = await this.#chooseVictim();
    const [at = '', from = ''] = ['h2', 'h3', 'h4'].filter((host) => host !== victim);
    say(`people vote on, at ${at}; ${victim}, on which one of the tasks of ${VOTE.service} runs, loses its power`);
    const load = await this.#people(from, at, 'a', IMPATIENT);
    await this.#lab.powerOff(victim);
    this.#off = victim;
    await until('the task has been replaced', async () => {
      const now = await this.#hostsOf(VOTE.service);
      return now.length === 3 && !now.includes(victim);
    });
    await load.more(2);
    const counted = await load.stop();
    this.#told(counted);
    if (counted.failed > 0)
      console.log(`(those went to the task on ${victim}, in the seconds until it was seen to be gone)`);
    await this.#show('h1', 'node', 'ls');
    await this.#show('h1', 'service', 'ps', VOTE.service);
    await this.#stands(from, at);
  }

  /**
   * Starts voters at a host's port, each with its own connection. They stop after `count` votes or, without it, when
   * the load is stopped.
   */
  #people(from: string, at: string, choice: 'a' | 'b', how: Partial<LoadOptions> = {}): Promise<Load> {
    const url = `http://${this.#lab.address(at)}:${VOTE.port}/`;
    return Load.start(this.#lab, from, { url, form: `vote=${choice}`, rate: RATE, ...PATIENT, ...how });
  }

  #told({ ok, failed, reasons, servers, versions }: Summary): void {
    this.#taken += ok;
    const list = (tally: Record<string, number>): string =>
      Object.entries(tally)
        .map(([name, count]) => `${count} ${name}`)
        .join(', ');
    const why = failed > 0 ? ` (${list(reasons)})` : '';
    const byVersion = Object.entries(versions).map(([version, count]) => `${count} by version ${version}`);
    console.log(
      `${ok} votes taken, ${failed} not${why}; ${byVersion.join(', ')}; by ${Object.keys(servers).length} tasks`,
    );
  }

  /** Waits until the result page at a host's port has counted every confirmed vote, and prints it. */
  async #stands(from: string, at: string): Promise<void> {
    const url = `http://${this.#lab.address(at)}:${RESULT.port}/api`;
    const ask = ['curl', '-s', '--max-time', '20', url];
    const counted = async (): Promise<boolean> => {
      const { code, stdout } = await this.#lab.exec(from, ask);
      if (code !== 0) return false; // the service has just lost a task
      const { counts, options, total } = JSON.parse(stdout) as Result;
      if (total < this.#taken) return false;
      say(`${from}$ ${ask.join(' ')}`);
      console.log(`${options.a} ${counts.a}, ${options.b} ${counts.b}`);
      return true;
    };
    await until(`all of ${this.#taken} votes are counted`, counted, { everyMs: 200 });
    console.log(`every vote that was taken is counted (${this.#taken} of ${this.#taken})`);
  }

  /** Returns the hosts on which tasks of a service run. */
  async #hostsOf(service: string): Promise<string[]> {
    const format = ['--format', '{{.Node}} {{.CurrentState}}'];
    const rows = await this.#lab.swarm('h1', [
      'service',
      'ps',
      '--filter',
      'desired-state=running',
      ...format,
      service,
    ]);
    const running = rows
      .trim()
      .split('\n')
      .map((row) => row.split(' '))
      .filter(([, state]) => state === 'Running');
    return running.map(([host = '']) => host);
  }

  /** Runs a command of `swarm` on a host and prints it with its output. Throws an error if it fails. */
  async #show(host: string, ...args: string[]): Promise<void> {
    await this.#run(host, ['swarm', ...args]);
  }
  async #run(host: string, argv: readonly string[]): Promise<void> {
    say(`${host}$ ${argv.join(' ').replace(/^env /, '')}`);
    const child = this.#lab.start(host, argv, 'inherit');
    const [code] = (await patiently(argv.join(' '), once(child, 'exit'))) as [number | null];
    if (code !== 0) throw new Error(`${argv.join(' ')} on ${host} failed (exit code ${code})`);
  }
}

interface Result {
  counts: Record<'a' | 'b', number>;
  options: Record<'a' | 'b', string>;
  total: number;
}
