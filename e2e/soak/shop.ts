/** The tutorial's shop in a lab, and what its owner does from a laptop that is no node. */
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { must } from '../../lib/assert.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../backups/s3.js';
import { haproxyImage } from '../images/haproxy.js';
import { loadImage } from '../images/load.js';
import { postgresImage } from '../images/postgres.js';
import { resticImage } from '../images/restic.js';
import type { Lab } from '../lab/lab.js';
import { CommandFailure, pause, until, type Result } from '../lab/run.js';
import { LabSsh } from '../lab/ssh.js';
import { startPebble } from '../routes/pebble.js';
import { printedIn } from '../scenarios/printed.js';
import { baseImage, DOCKERFILE, overrides, type Method } from './app.js';
import { KEPT_LOGS_BYTES } from './levels.js';
import { MANAGERS, NODES, type Defect, type Target } from './plan.js';
import { timeOfDay, type Problem, type Visit } from './seen.js';

/** It also has the bucket, the authority for certificates and the visitor. */
const LAPTOP = 'h5';
export const HOSTS = [...NODES, LAPTOP];

const HOME = '/var/lib/shop';
const SITE = 'shop.example.com';
const VISITOR = fileURLToPath(import.meta.resolve('./visitor-main.js'));
const PSQL = ['psql', '--username', 'shop', '--quiet', '--no-align', '--tuples-only', '--command'];
const ORDERS = 'SELECT id FROM orders';
const RECEIPTS = '/receipts/all';
const BUSY_TRIES = 100;
const DEPLOY = ['stack', 'deploy', '--build', '--rollback-on-failure', '--resolve-image', 'never'];

/** The limits that users can set are low, so that a run reaches them early. */
const LIMITS = ['--keep-logs-size', String(KEPT_LOGS_BYTES), '--task-history-limit', '1', '--snapshot-interval', '200'];

/** The part of `swarm status --format json` that is read here. */
interface Status {
  Troubles?: { Until?: string; Problems?: { Rule: string; Labels?: Record<string, string> }[] }[];
}

export class Shop {
  readonly lab: Lab;
  readonly #ssh: LabSsh;
  readonly #env: Record<string, string>;
  /** The file that gets each command with its output. */
  readonly #transcript: string;

  private constructor(lab: Lab, ssh: LabSsh, env: Record<string, string>, transcript: string) {
    this.lab = lab;
    this.#ssh = ssh;
    this.#env = env;
    this.#transcript = transcript;
  }

  /** Makes the swarm, and deploys version 0 with its database on none of the `avoided` hosts. */
  static async open(lab: Lab, avoided: readonly string[], method: Method, transcript: string): Promise<Shop> {
    for (const image of [await postgresImage(), await resticImage(), await haproxyImage()]) await loadImage(lab, image);
    await loadImage(lab, await baseImage());
    const ssh = await LabSsh.of(lab);
    const shop = new Shop(lab, ssh, await ssh.client(LAPTOP), transcript);
    const [s3, pebble] = [await S3Store.start(lab, LAPTOP), await startPebble(lab, LAPTOP)];
    await pebble.setName(SITE, shop.addresses);
    await lab.must(LAPTOP, ['mkdir', '-p', `${HOME}/app`, `${HOME}/texts`]);
    await shop.#form();
    await shop.swarm('update', ...pebble.flags, ...LIMITS);
    await shop.#type(
      printedIn('tutorial.md', '## 3. Add a place for backups')
        .replace('s3:https://s3.example.com/backups', s3.address)
        .replace('your-key-id', ACCESS_KEY_ID)
        .replace('your-secret-key', SECRET_ACCESS_KEY),
    );
    await shop.#type('cat >compose.yaml', printedIn('tutorial.md', '## 4. Write the stack file', 'yaml'));
    await shop.#type(printedIn('tutorial.md', '### Store the variables'));
    await shop.#type('cat >app/Dockerfile', DOCKERFILE);
    await shop.#type('cat >compose.override.yaml', overrides(method, avoided));
    outputOf(DEPLOY, await shop.release('0', 'none'));
    for (const host of NODES) await pebble.certificateAt(host, SITE);
    return shop;
  }

  async #form(): Promise<void> {
    const { lab } = this;
    for (const host of NODES) await this.#startServices(host);
    await lab.swarm('h1', ['init', '--encryption', 'required', '--advertise-addr', lab.address('h1')]);
    for (const host of NODES.slice(1)) {
      const token = await lab.swarm('h1', ['join-token', '-q', MANAGERS.includes(host) ? 'manager' : 'worker']);
      await lab.swarm(host, ['join', '--token', token.trim(), `${lab.address('h1')}:2377`]);
    }
    await this.swarm('context', 'create', 'prod', ...MANAGERS.map((host) => `ssh://root@${host}`));
    await this.swarm('context', 'use', 'prod');
  }

  async #startServices(host: string): Promise<void> {
    await this.#ssh.serve(host);
    await this.lab.startSwarmd(host);
  }

  get addresses(): string[] {
    return NODES.map((host) => this.lab.address(host));
  }

  /** The visitor ends with the lab. */
  startVisitor(onVisit: (visit: Visit) => void): void {
    const argv = [process.execPath, VISITOR, SITE, '/run/lab/pebble-root.pem', ...this.addresses];
    const { stdout, stderr } = this.lab.start(LAPTOP, argv);
    stderr?.pipe(process.stderr);
    createInterface({ input: must(stdout, 'its output') }).on('line', (line) => onVisit(JSON.parse(line) as Visit));
  }

  async trySwarm(...args: string[]): Promise<Result> {
    const from = timeOfDay(Date.now());
    const result = await this.lab.exec(LAPTOP, ['env', '-C', HOME, 'swarm', ...args], { env: this.#env });
    const output = `${result.stdout.slice(-4000)}${result.stderr.slice(-4000)}`;
    const head = `${from} to ${timeOfDay(Date.now())}, exit code ${result.code}: swarm ${args.join(' ')}`;
    appendFileSync(
      this.#transcript,
      `${head}\n${[ORDERS, RECEIPTS].some((list) => args.includes(list)) && result.code === 0 ? '' : output}\n`,
    );
    return result;
  }
  async swarm(...args: string[]): Promise<string> {
    return outputOf(args, await this.trySwarm(...args));
  }
  async #type(commands: string, input?: string): Promise<void> {
    await this.lab.must(LAPTOP, ['env', '-C', HOME, 'bash', '-ec', commands], { env: this.#env, input });
  }

  async release(version: string, defect: Defect): Promise<Result> {
    await this.#type('cat >app/release', `${version} ${defect}\n`);
    await this.#type('cat >texts/version', `${version}\n`);
    return this.trySwarm(...DEPLOY, '--message', `version ${version}`);
  }

  /** Returns the problems that last. Undefined: the command has no answer. */
  async status(): Promise<Problem[] | undefined> {
    const { stdout } = await this.trySwarm('status', '--format', 'json');
    if (stdout === '') return undefined;
    const lasting = ((JSON.parse(stdout) as Status).Troubles ?? []).filter(({ Until }) => !Until);
    const problems = lasting.flatMap(({ Problems = [] }) => Problems);
    return problems.map(({ Rule, Labels }) => ({ rule: Rule, service: Labels?.['service'] ?? '' }));
  }

  /** Makes three tasks print 6 MB each, which no compression shrinks below 4.5 MB. Then each prints the marker. */
  async flood(marker: string): Promise<void> {
    const tasks = ['shop_web.1', 'shop_web.2', 'shop_worker.1'];
    await Promise.all(tasks.map((task) => this.swarm('exec', task, 'shop', 'flood', marker)));
    await until('a search finds the last lines of the flood', async () => {
      const found = await this.swarm('stack', 'logs', '--since', '30m', '--grep', marker, 'shop');
      return found.split(marker).length > tasks.length;
    });
  }

  /** Runs a command that is refused while a scheduled backup is under way. */
  async whenIdle(...args: string[]): Promise<void> {
    // Not by `until`, which would count the command's own time as waiting.
    for (let tries = 1; ; tries++) {
      const result = await this.trySwarm(...args);
      if (tries === BUSY_TRIES || !result.stderr.includes('is under way')) return void outputOf(args, result);
      await pause(3_000);
    }
  }
  backUp(): Promise<void> {
    return this.whenIdle('stack', 'backup', 'shop');
  }

  /** Restores the newest backup set as a copy, and asks its tasks. */
  async inBackup(): Promise<{ orders: string[]; receipts: string }> {
    try {
      await this.swarm('stack', 'restore', '--as', 'copy', 'shop');
      return { orders: await this.orders('copy'), receipts: await this.receipts('copy') };
    } finally {
      await this.trySwarm('stack', 'rm', '--detach=false', 'copy');
      for (const host of NODES) {
        for (const name of await this.#listed(host, ['volume', 'ls'], 'name=^copy_'))
          await this.swarm('volume', 'rm', '--force', `${host}:${name}`);
      }
    }
  }
  async orders(stack = 'shop'): Promise<string[]> {
    return (await this.swarm('exec', `${stack}_db`, ...PSQL, ORDERS)).split('\n');
  }
  /** Returns what the worker has written to its project folder. */
  async receipts(stack = 'shop'): Promise<string> {
    let result: Result | undefined;
    const read = async () => (result = await this.trySwarm('exec', `${stack}_worker`, 'cat', RECEIPTS)).code === 0;
    await until('no scheduled backup pauses the worker', read, { everyMs: 3_000 });
    return must(result, 'an answer').stdout;
  }

  /** Asks the engines. */
  async primary(): Promise<string> {
    const hosts: string[] = [];
    for (const host of NODES) if ((await this.#listed(host, ['ps'], 'name=^shop_db.1')).length > 0) hosts.push(host);
    return must(hosts.length === 1 ? hosts[0] : undefined, `one primary, and not those of [${hosts.join(', ')}]`);
  }
  async removeFormerCopies(): Promise<void> {
    await this.whenIdle('volume', 'use', 'shop_db', await this.primary());
    await this.whenIdle('volume', 'rm', '--stale', 'shop_db');
  }

  async #listed(host: string, command: string[], filter: string): Promise<string[]> {
    return (await this.lab.must(host, ['docker', ...command, '--quiet', '--filter', filter]))
      .split('\n')
      .filter(Boolean);
  }
  #sql(statement: string): Promise<string> {
    return this.swarm('exec', 'shop_db', ...PSQL, statement);
  }

  async break(target: Target): Promise<void> {
    if (target.part === 'table') await this.#sql('ALTER TABLE orders RENAME TO away');
    else if (target.part === 'host') await this.lab.powerOff(target.host);
    else await this.lab.kill(target.host, target.part);
  }
  /** Starts what was killed, as systemd would. The rest is up to the swarm. */
  async repair(target: Target): Promise<void> {
    if (target.part === 'table') await this.#sql('ALTER TABLE away RENAME TO orders');
    else if (target.part === 'swarmd') await this.lab.startSwarmd(target.host);
    else if (target.part === 'engine') await this.lab.startEngine(target.host);
    else {
      await this.lab.boot(target.host);
      await this.#startServices(target.host);
    }
  }
}

/** Throws if the command has failed. */
export function outputOf(args: readonly string[], result: Result): string {
  if (result.code !== 0) throw new CommandFailure(['swarm', ...args], result);
  return result.stdout;
}
