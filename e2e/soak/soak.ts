/** Plays a plan on the shop, and notes what it sees. */
import { SECOND, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { formatWait } from '../../lib/format.js';
import { hear } from '../lab/patience.js';
import { asSoonAs, pause, until } from '../lab/run.js';
import { measure } from './gauges.js';
import { audit } from './judges.js';
import { describeRound, NODES, PRIMARY, type Defect, type Fault, type Plan, type Round, type Work } from './plan.js';
import type { Played, Problem, Seen } from './seen.js';
import { outputOf, type Shop } from './shop.js';

const LOOK_EVERY: Millis = 10 * SECOND;
/** A request that fails after this time may have met a timeout on a busy machine. */
const SLOW: Millis = 5 * SECOND;
const MEASURE_EVERY: Millis = 30 * SECOND;

/** Problems that stay until the owner deploys or backs up again, or removes a copy. */
const isAboutRelease = ({ rule }: Problem): boolean =>
  ['deploy_failed', 'deploy_faulty', 'deploy_rolled_back', 'update_rolled_back', 'job_failed'].includes(rule);
const isAboutBackup = ({ rule }: Problem): boolean => rule === 'backup_failed';
const isAboutCopy = ({ rule }: Problem): boolean => rule === 'volume_copy_left';

export class Soak {
  readonly #shop: Shop;
  readonly #plan: Plan;
  readonly #seen: Seen;
  readonly #tell: (line: string) => void;
  #versions = 0;
  /** The versions that may serve. A deploy that a fault has cut off may have gone either way. */
  #serving = ['0'];
  #failedAt: Millis = 0;
  /** The host that a fault has hit, until it is repaired. */
  #hit = '';
  #isOver = false;

  constructor(shop: Shop, plan: Plan, seen: Seen, tell: (line: string) => void) {
    this.#shop = shop;
    this.#plan = plan;
    this.#seen = seen;
    this.#tell = tell;
  }

  async run(): Promise<void> {
    this.#shop.startVisitor((visit) => {
      this.#seen.visits.push(visit);
      if (visit.version === '') this.#failedAt = Date.now();
    });
    await Promise.all([
      this.#playAll().finally(() => (this.#isOver = true)),
      this.#repeat(LOOK_EVERY, async () => Date.now() - this.#failedAt < 2 * LOOK_EVERY && (await this.#look())),
      this.#repeat(MEASURE_EVERY, () => this.#measure()),
    ]);
  }

  async #repeat(every: Millis, act: () => Promise<unknown>): Promise<void> {
    while (!this.#isOver) {
      await act();
      for (let waited = 0; waited < every && !this.#isOver; waited += SECOND) await pause(SECOND);
    }
  }

  /** A busy machine gets through fewer rounds in the same time. */
  async #playAll(): Promise<void> {
    const { rounds, length } = this.#plan;
    const start = Date.now();
    await this.#recovery();
    for (const round of rounds) {
      if (Date.now() - start > length) break;
      await pause(Math.max(0, start + round.at - Date.now()));
      await this.#play(round);
    }
    await pause(Math.max(0, start + length - Date.now()));
    await this.#play({ at: length, work: { kind: 'backup' } });
  }

  /** Rejects if the shop does not come back. */
  async #play(round: Round): Promise<void> {
    const { work, fault } = round;
    const played: Played = { round, complaints: [] };
    const complain = (error: unknown): void => {
      played.complaints.push(getErrorMessage(error));
      this.#tell(`  WRONG: ${getErrorMessage(error)}`);
    };
    this.#tell(`round ${this.#seen.played.push(played)}: ${describeRound(round)}`);
    const start = Date.now();
    // A command may fail if a fault hits it.
    const onFailure = fault ? () => this.#tell('  the fault has made the command fail') : complain;
    await Promise.all([
      work && this.#do(work, fault !== undefined).catch(onFailure),
      fault && this.#suffer(fault).catch(complain),
    ]);
    const end = Date.now();
    const left = await this.#recovery();
    played.recovery = Date.now() - end;
    const wrong = this.#seen.visits.find(({ at, version }) => at > end && version && !this.#serving.includes(version));
    if (wrong)
      complain(`version ${wrong.version} has served ${wrong.order}, in place of ${this.#serving.join(' or ')}`);
    const told = this.#seen.looks.flatMap(({ from, problems }) => (from > start ? problems : []));
    const mayBlame = fault?.part === 'table' || (work?.kind === 'release' && work.defect !== 'none');
    const isBlamed = told.some(({ rule }) => rule === 'deploy_faulty');
    if (isBlamed && !mayBlame) complain('"swarm status" has called a good release faulty');
    await this.#tidy(left, fault?.part === 'table' || isBlamed).catch(complain);
    const before = [...this.#seen.visits];
    this.#seen.audits.push(audit('database', Date.now(), before, await this.#shop.orders()));
    const failed = before.filter(({ at, version }) => at >= start && version === '');
    const dropped = failed.filter(({ took }) => took < SLOW).map(({ failure }) => failure);
    const isHarmless = !fault && work?.kind !== 'switchover' && !(work?.kind === 'release' && work.defect === 'errors');
    if (isHarmless && dropped.length > 0) complain(`${dropped.length} of its requests have failed: ${dropped[0]}`);
    this.#tell(`  well after ${formatWait(played.recovery)}; failed requests: ${failed.length}`);
  }

  async #do(work: Work, isDisturbed: boolean): Promise<void> {
    if (work.kind === 'release') return this.#release(work.defect);
    if (work.kind === 'flood') return this.#shop.flood(`end-of-flood-${this.#seen.played.length}`);
    if (work.kind === 'switchover') return this.#switchOver();
    if (isDisturbed) return this.#shop.backUp();
    const [before, written] = [[...this.#seen.visits], await this.#shop.receipts()];
    await this.#shop.backUp();
    const { orders, receipts } = await this.#shop.inBackup();
    this.#seen.audits.push(audit('backup', Date.now(), before, orders));
    if (written === '' || !receipts.startsWith(written)) throw new Error('the restored folder lacks receipts');
  }

  async #switchOver(): Promise<void> {
    const before = await this.#shop.primary();
    await this.#shop.whenIdle('volume', 'move', 'shop_db');
    await this.#recovery();
    if ((await this.#shop.primary()) === before) throw new Error(`the primary is still on ${before}`);
    await this.#shop.whenIdle('volume', 'rm', '--stale', 'shop_db');
  }

  async #release(defect: Defect): Promise<void> {
    const version = String(++this.#versions);
    const result = await this.#shop.release(version, defect);
    if (defect === 'none') {
      this.#serving = result.code === 0 ? [version] : [...this.#serving, version];
      outputOf(['stack', 'deploy'], result);
    } else if (result.code !== 1) throw new Error(`the deploy has ended with exit code ${result.code}`);
  }

  async #suffer(planned: Fault): Promise<void> {
    await pause(planned.after);
    const isOfPrimary = planned.part !== 'table' && planned.host === PRIMARY;
    const fault = isOfPrimary ? { ...planned, host: await this.#shop.primary() } : planned;
    this.#hit = fault.part === 'table' ? '' : fault.host;
    await this.#shop.break(fault);
    const brokenAt = Date.now();
    await pause(fault.lasts);
    const hasSold = this.#seen.visits.some(({ at, version }) => at > brokenAt && version !== '');
    await this.#shop.repair(fault);
    this.#hit = '';
    if (isOfPrimary && !hasSold) throw new Error('the standby has not taken over');
  }

  /** Waits until every node takes orders, and `swarm status` has no problem that ends by itself. Returns the others. */
  async #recovery(): Promise<Problem[]> {
    const start = Date.now();
    let problems: Problem[] | undefined;
    const takesOrders = (address: string): boolean => {
      const last = this.#seen.visits.findLast((visit) => visit.address === address && visit.at > start);
      return last !== undefined && last.version !== '';
    };
    await until('every node takes orders', () => this.#shop.addresses.every(takesOrders), { everyMs: 500 });
    const isWell = async (): Promise<boolean> => {
      problems = await this.#look();
      hear(() => (problems ?? []).map(({ rule, service }) => `${rule} ${service}`));
      return (
        problems?.every((problem) => [isAboutRelease, isAboutBackup, isAboutCopy].some((is) => is(problem))) === true
      );
    };
    await asSoonAs('"swarm status" says that all is well', isWell, { everyMs: LOOK_EVERY / 2 });
    return problems ?? [];
  }

  /**
   * Does what the problems ask of the owner, so that each round begins without any. `isSuspect`: the release may count
   * as faulty, as it does when its table is away. The next rollback would then skip it.
   */
  async #tidy(problems: readonly Problem[], isSuspect: boolean): Promise<void> {
    if (problems.length === 0 && !isSuspect) return;
    if (isSuspect || problems.some(isAboutRelease)) await this.#release('none');
    if (problems.some(isAboutCopy)) await this.#shop.removeFormerCopies();
    if (problems.some(isAboutBackup)) await this.#shop.backUp();
    const left = await this.#recovery();
    if (left.length > 0) throw new Error(`"swarm status" still has ${left.map(({ rule }) => rule).join(', ')}`);
  }

  async #look(): Promise<Problem[] | undefined> {
    const from = Date.now();
    const problems = await this.#shop.status();
    if (problems) this.#seen.looks.push({ from, to: Date.now(), problems });
    return problems;
  }

  async #measure(): Promise<void> {
    for (const host of NODES) {
      try {
        this.#seen.samples.push(...(await measure(this.#shop.lab, host)));
      } catch (error) {
        if (host !== this.#hit)
          throw new Error(`${host} cannot be measured: ${getErrorMessage(error)}`, { cause: error });
      }
    }
  }
}
