/**
 * Rows of steps that chance alone would seldom make. Other commands and faults come in between, and any step may fail.
 * A story may look at the managers' records to choose its moment, as a user with `volume inspect` would.
 */
import { millisToNanos, type Cancel, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isRelocating } from '../../../model/volume/activity.js';
import type { Host } from '../host/host.js';
import { checkOffersStandby, followAdvice } from './advice.js';
import { anyCommand } from './commands.js';
import type { Site } from './site.js';
import { DB, STACK } from './stack.js';
import type { User } from './user.js';

type Story = (site: Site, user: User) => Promise<unknown>;

/** By then, a node that is away counts as down. */
const DOWN: Millis = 15_000;
/** The story ends such a fault itself. */
const LONG: Millis = 3_600_000;

const lose = ({ faults, around }: Site, host: Host): Cancel =>
  around.dice.chance(500) ? faults.turnOff(host, LONG) : faults.isolate(host, LONG);
const consult: Story = async (site, user) => followAdvice(site, user, await user.status());
const hasOperation = ({ cluster }: Site): boolean =>
  [...cluster.view.volumes.values()].some(({ operation }) => operation);

const switchOver: Story = (_site, user) => user.run(`volume move ${DB}`);

const losePrimary: Story = async (site, user) => {
  const back = lose(site, site.primary);
  await site.wait(4_000, DOWN, 2 * DOWN);
  if (site.around.dice.chance(500)) await consult(site, user);
  back();
};

/** The primary runs on. Without a standby that can take over, it is stranded, and may then lose its power too. */
const hangPrimary: Story = async (site) => {
  const { faults, around, primary, standby } = site;
  const standbyBack = standby !== primary && around.dice.chance(400) ? lose(site, standby) : undefined;
  if (standbyBack) await site.wait(DOWN);
  const resume = around.dice.chance(500) ? faults.stall([primary], LONG) : faults.hangEngine(primary, LONG);
  await site.wait(9_000, 2 * DOWN, 2 * DOWN);
  standbyBack?.();
  if (around.dice.chance(300)) faults.turnOff(primary, DOWN);
  await site.wait(100, 10_000);
  resume();
};

/** Long enough for the node to be down, while the other service of the stack goes on calling the database. */
export const strandPrimary: Story = async (site) => {
  const resume = site.faults.stall([site.primary], LONG);
  await site.wait(3 * DOWN);
  resume();
};

const changePrimary: Story = (site, user) => site.around.dice.pick([switchOver, losePrimary])(site, user);

/** The standby returns, and lacks what the primary has confirmed alone. */
const loseBoth: Story = async (site, user) => {
  const standby = site.isProtected ? site.servers.running('standby').at(-1) : undefined;
  const standbyBack = lose(site, site.standby);
  await site.wait(100, 6_000, DOWN, DOWN);
  const primaryBack = lose(site, site.primary);
  await site.wait(100, 5_000);
  standbyBack();
  await site.wait(DOWN, 2 * DOWN);
  const screen = await user.status();
  // Another command or fault may have taken the standby away.
  if (standby && !site.setup.isDisturbed) checkOffersStandby(site, screen, standby);
  await followAdvice(site, user, screen);
  await site.wait(1_000, DOWN);
  primaryBack();
};

/** Long enough for `x-on-loss: restore`. Either host may return before that, during it, or afterwards. */
export const longOutage: Story = async (site, user) => {
  const { dice } = site.around;
  // One manager without data keeps its quorum, and its ten minutes take far less processor time.
  for (const node of ['h2', 'h3']) {
    await user.terminal.run(`node update --detach --role worker ${node}`);
    await site.wait(3_000);
  }
  await site.until(30_000, () => !hasOperation(site));
  const standbyBack = site.setup.hasStandby ? lose(site, site.standby) : undefined;
  await site.wait(1, 1, DOWN);
  const lost = site.primary;
  const primaryBack = lose(site, lost);
  const isRecovering = (): boolean => [...site.cluster.view.volumes.values()].some(isRelocating);
  if (dice.chance(200)) standbyBack?.();
  await site.wait(DOWN);
  await site.until(limits.restore_after_loss_ms + 60_000, () => isRecovering() || site.primary !== lost);
  await site.wait(1, 1, 5_000, 45_000);
  (dice.chance(800) ? standbyBack : primaryBack)?.();
  await site.until(60_000, () => !hasOperation(site));
  await site.wait(1_000, DOWN);
  standbyBack?.();
  primaryBack();
  await user.addManagers();
};

const removePrimary: Story = async (site, user) => {
  const host = site.primary;
  const back = site.faults.turnOff(host, LONG);
  await site.wait(100, DOWN);
  await user.run(`node rm --force ${host.id}`);
  await site.wait(5_000, DOWN);
  await consult(site, user);
  back();
  await site.hostAdmin.join(host);
};

/** "Save a volume as a file" of the guide. */
const putFileBack: Story = async (site, user) => {
  const saved = await user.whileStopped(() => user.save(site.primary, DB));
  if (!saved) return;
  await site.wait(5_000, 20_000);
  await user.whileStopped(() => user.load(saved, site.primary, DB, { tells: site.around.dice.chance(800) }));
  await site.wait(1_000, 4_000, DOWN);
  await changePrimary(site, user);
};

const moveByHand: Story = (site, user) =>
  user.whileStopped(async () => {
    const [saved, host] = [user.save(site.primary, DB), site.anyHost()];
    if (!saved || host === site.primary) return;
    await user.load(saved, host, DB, { tells: true });
    if (site.around.dice.chance(600)) await user.run(`volume use ${DB} ${host.hostname}`);
  });

/** Nobody tells the managers. So nothing is promised until they have had the time to examine both servers. */
const putSnapshotBack: Story = async (site, user) => {
  const { around, cluster, contacts, servers } = site;
  const host = around.dice.chance(700) ? site.primary : site.standby;
  const snapshot = [...host.disk.volumes]
    .filter(([name, { database, spool }]) => (database ?? spool) && host.engine.runsOn(name))
    .map(([name, copy]) => [name, { ...copy }] as const);
  await site.wait(5_000, 30_000);
  const ledger = site.ledgerOf(DB);
  const isExamined = (): boolean =>
    cluster.members.every((each) => contacts.connectedFor(each) > 2 * limits.standby_interval_ms) &&
    servers
      .running('primary')
      .some(
        ({ volume, startedAt }) => volume === DB && around.clock.now() - startedAt > 2 * limits.standby_interval_ms,
      );
  await ledger.during(async () => {
    site.faults.turnOff(host, 1_000);
    around.trace(`user: put back a snapshot of the database's volumes on ${host.id}`);
    user.count('snapshots put back');
    for (const [name, copy] of snapshot) {
      host.disk.volumes.set(name, copy);
      if (copy.database) ledger.keepOnly(copy.writes);
    }
    await site.wait(2_000);
    await site.until(120_000, isExamined);
  });
  await changePrimary(site, user);
};

const setAvailability: Story = async (site, user) => {
  const { dice } = site.around;
  const { id } = dice.pick([site.primary, site.standby]);
  await user.run(`node update --detach --availability ${dice.pick(['drain', 'pause'])} ${id}`);
  await site.wait(100, 5_000, DOWN);
  if (dice.chance(600)) await changePrimary(site, user);
  await user.run(`node update --detach --availability active ${id}`);
};

/** The managers' calls of `node reboot`, with a power cycle in the place of SSH. */
const rebootBoth: Story = async (site, user) => {
  for (const host of site.around.dice.shuffled([site.primary, site.standby])) {
    const state = (): string | undefined => site.cluster.view.nodes.get(host.id)?.reboot?.state;
    await user.terminal.standIn(`node reboot ${host.id}`, ({ cluster }) =>
      cluster.planReboot({ ref: host.id, action: 'begin', time: millisToNanos(90_000) }),
    );
    await site.until(45_000, () => state() !== 'preparing');
    if (state() !== 'prepared') return;
    user.count('node reboot');
    site.faults.turnOff(host, site.around.dice.pick([3_000, DOWN]));
    await site.until(45_000, () => state() === undefined);
  }
};

const redeploy: Story = async (site, user) => {
  const { dice } = site.around;
  await dice.pick([
    () => user.run(`stack rm ${STACK}`),
    () => user.deploy({ isNew: true }),
    () => user.deploy({ hasStandby: !site.setup.hasStandby }),
  ])();
  await site.wait(100, 3_000, DOWN);
  if (dice.chance(400)) await user.run(anyCommand(site));
  await user.deploy();
};

const restore: Story = ({ setup }, user) =>
  user.run(setup.hasSets ? `stack restore --yes ${STACK}` : `volume restore --yes ${DB}`);
const command: Story = (site, user) => user.run(anyCommand(site));

/** The backup may be from the middle of an operation. */
const recoverManagers: Story = async (site, user) => {
  const { hostAdmin, around } = site;
  const backUp = site.wait(1, 1, 300, 3_000).then(() => hostAdmin.backUpManagers());
  await Promise.all([backUp, around.dice.pick([command, restore, changePrimary])(site, user)]);
  await site.wait(1_000, DOWN);
  const back = around.dice.chance(400) ? lose(site, site.primary) : undefined;
  hostAdmin.restoreManagers();
  await site.wait(5_000, DOWN);
  if (around.dice.chance(300)) await consult(site, user);
  back?.();
  await user.addManagers();
};

/** Something gets in the way of a command. */
const collide: Story = async (site, user) => {
  const { dice } = site.around;
  const cancel: Story = () =>
    user.run(dice.pick([`stack cancel ${STACK}`, ...site.setup.volumes.map((name) => `volume cancel ${name}`)]));
  const first = dice.pick([command, command, restore]);
  const second = dice.pick([command, command, cancel, cancel, losePrimary, setAvailability, redeploy]);
  await Promise.all([first(site, user), site.wait(20, 300, 1_500, 8_000).then(() => second(site, user))]);
};

export const STORIES: readonly Story[] = [
  ...[switchOver, losePrimary, loseBoth, loseBoth, removePrimary, putFileBack, moveByHand, putSnapshotBack],
  ...[
    hangPrimary,
    hangPrimary,
    setAvailability,
    rebootBoth,
    redeploy,
    recoverManagers,
    recoverManagers,
    consult,
    collide,
    collide,
    collide,
    collide,
  ],
];
