/** What the user does on purpose, and the two faults in whose middle that happens. */
import { rule } from '../../context.js';
import type { Host } from '../host/host.js';
import { followAdvice, followStatus } from './advice.js';
import type { DisruptionSite } from './site.js';
import { getServiceName, STACK } from './stack.js';
import { DEPLOY, type SimulatedUser } from './user.js';

type Action = (site: DisruptionSite, user: SimulatedUser) => Promise<unknown>;

/** Plans and commands must each say what will be down. */
const runOrPlan = ({ around }: DisruptionSite, user: SimulatedUser, line: string): Promise<unknown> =>
  around.dice.chance(500) ? user.run(line) : user.runAfterPlan(line);

function pickBusyHost({ around, programs, cluster }: DisruptionSite): Host {
  const hosts = programs.serving.map(({ host }) => host);
  return around.dice.pick(hosts.length > 0 ? hosts : cluster.hosts);
}

/** Ends an action: all must serve again, and its forecast no longer counts. */
export async function finishAction(site: DisruptionSite, user: SimulatedUser): Promise<void> {
  const isComplete = await site.waitUntil(90_000, () => site.isComplete);
  const status = isComplete ? '' : await user.readStatus();
  rule(isComplete, 'all serves after an action', () => `${site.forecast.describe()}\n${status}`);
  await site.wait(500);
  site.forecast.reset();
}

const deploy: Action = (site, user) => {
  const { dice } = site.around;
  const { services } = site.setup;
  for (const { key } of dice.chance(500) ? services : [dice.pick(services)])
    user.releases.set(key, (user.releases.get(key) ?? 1) + 1);
  return runOrPlan(site, user, DEPLOY);
};

const rollBack: Action = async (site, user) => {
  if (user.releases.size === 0) {
    await deploy(site, user);
    await finishAction(site, user);
  }
  const { dice } = site.around;
  if (dice.chance(700)) return runOrPlan(site, user, `stack rollback --yes ${STACK}`);
  return user.run(`service rollback ${STACK}_${dice.pick([...user.releases.keys()])}`);
};

const restart: Action = ({ around, setup }, user) =>
  user.run(`service update --force ${getServiceName(around.dice.pick(setup.services))}`);

const drain: Action = async (site, user) => {
  const { dice } = site.around;
  const { hostname } = pickBusyHost(site);
  const flags = dice.pick(['', '--wait ', '--wait ', '--move-volumes ', '--move-volumes --wait ', '--deadline 0s ']);
  site.forecast.mayStopMembers = flags.includes('--deadline');
  const { output } = await user.run(`node update --availability drain ${flags}${hostname}`);
  if (dice.chance(600)) await followAdvice(site, user, output, (lines) => dice.pick(lines));
  await site.waitUntilQuiet();
  // Only then does a task that cannot leave count as a problem.
  if (dice.chance(250)) await site.wait(60_000);
  await followStatus(site, user, (lines) => dice.pick(lines));
  await user.run(`node update --availability active ${hostname}`);
  await site.waitUntilQuiet();
};

const drainAndRebalance: Action = async (site, user) => {
  await drain(site, user);
  await finishAction(site, user);
  await runOrPlan(site, user, 'service rebalance');
};

const reboot: Action = (site, user) =>
  user.reboot(site.around.dice.chance(200) ? site.cluster.hosts.filter(({ isOn }) => isOn) : [pickBusyHost(site)]);

const moveVolume: Action = (site, user) => runOrPlan(site, user, `volume move ${site.around.dice.pick(site.volumes)}`);

const backUp: Action = (site, user) => {
  site.forecast.mayStopMembers = true;
  const volume = site.around.dice.pick(site.volumes);
  return user.runAfterPlan(site.setup.backup === 'stack' ? `stack backup ${STACK}` : `volume backup ${volume}`);
};

/** A member stops serving for a while, and the user acts once its readiness check has shown that. */
const actBesideUnreadyMember: Action = async (site, user) => {
  const { dice, clock, trace } = site.around;
  const members = site.programs.serving.filter(({ service }) => service.group && 'x-ready' in service.keys);
  if (members.length === 0) return deploy(site, user);
  const { slot } = dice.pick(members);
  trace(`fault: ${slot} is not ready`);
  user.count('unready members');
  const resume = site.clients.excuse(() => site.programs.stall(slot));
  const recovery = new Promise<void>((resolve) => clock.after(15_000, resolve)).then(resume);
  await site.wait(2_500);
  await dice.pick([deploy, restart, drain, reboot, moveVolume])(site, user);
  await recovery;
  return site.waitUntilQuiet();
};

/** The host of a worker is gone for good. The steps of the advice are taken in their order. */
export const loseHost: Action = async (site, user) => {
  const { dice } = site.around;
  const workers = site.cluster.hosts.filter(({ recordedRole }) => recordedRole === 'worker');
  if (workers.length === 0) return;
  if (dice.chance(600)) {
    await backUp(site, user);
    await finishAction(site, user);
  }
  user.count('lost hosts');
  site.clients.excuse(() => site.faults.turnOff(dice.pick(workers), 3_600_000));
  await site.wait(60_000);
  await followStatus(site, user, ([first]) => first);
};

export const ACTIONS: readonly Action[] = [
  ...[deploy, deploy, rollBack, restart, drain, drain, drainAndRebalance, reboot, reboot, moveVolume, backUp],
  ...[actBesideUnreadyMember, actBesideUnreadyMember],
];
