/** The user does what `swarm status` advises, until the engines run all services. */
import type { Millis } from '../../../lib/clock.js';
import type { Trouble } from '../../../proto/gen/swarm/v1/Trouble.js';
import { rule } from '../../context.js';
import { Admin } from '../users/admin.js';
import { PRODUCTION, STAGING } from './project.js';
import type { Site } from './site.js';
import type { User } from './user.js';

/** A deploy that makes no progress fails after ten minutes, and only then has advice. */
const TIMEOUT: Millis = 12 * 60_000;
const RULES = ['older_data', 'directory_conflict'];

/** Follows the advice on the first problem with a directory. Returns whether there was one. */
export async function followAdvice(site: Site, user: User): Promise<boolean> {
  const { troubles = [] } = (await user.readStatus()) ?? {};
  const trouble = troubles.find(({ problems: [first] }) => RULES.includes(first?.rule ?? ''));
  if (trouble) await resolve(site, user, trouble);
  return trouble !== undefined;
}

async function resolve(site: Site, user: User, { advice, problems: [problem] }: Trouble): Promise<unknown> {
  const { dice } = site.around;
  const [, stack] = /deploy the current file of stack (\S+) again/.exec(advice) ?? [];
  const [, held] = /"swarm service update --accept-older-data (\S+)"/.exec(advice) ?? [];
  if (stack && dice.chance(600)) return user.deploy('', stack);
  if (held) return user.acceptOlderData(`service update --detach ${held}`, problem?.text ?? '');

  const service = problem?.labels['service'] ?? '';
  const [, holder] = /once (\S+) is removed/.exec(advice) ?? [];
  const [, line] = /"swarm (service (?:rm|scale) [^"]+)"/.exec(advice) ?? [];
  if (advice.includes('--prune')) return user.deploy('--prune', service.startsWith(STAGING) ? STAGING : PRODUCTION);
  if (holder && service.startsWith(PRODUCTION)) return user.run(`service rm ${holder}`);
  return line && user.run(line.replace('scale', 'scale --detach'));
}

/** Throws if the advice does not lead there. Afterwards, the present file must deploy, with all that share data. */
export async function recover(site: Site, user: User): Promise<void> {
  await repeatUntil(site, user, () => isAllRunning(site, user));
  for (const { spec } of await user.listServices())
    if (!spec.name.startsWith(PRODUCTION)) await user.run(`service rm ${spec.name}`);
  await repeatUntil(site, user, async () => (await user.deploy('--prune')).answer === 'done');
  const expected = [user.database, ...site.setup.sharers.map((name) => `${PRODUCTION}_${name}`)];
  await repeatUntil(
    site,
    user,
    async () => (await isAllRunning(site, user)) && expected.every((name) => site.countRunning(name) > 0),
  );
}

async function repeatUntil(site: Site, user: User, isDone: () => Promise<boolean>): Promise<void> {
  const { cluster, around } = site;
  const admin = new Admin(cluster, around);
  const deadline = around.clock.monotonic() + TIMEOUT;
  for (let pause = 2_000; ; pause = Math.min(1.5 * pause, 60_000)) {
    if (cluster.leader?.manager) admin.repair(cluster.leader.manager);
    await site.wait(pause);
    if (!(await followAdvice(site, user)) && (await isDone())) return;
    if (around.clock.monotonic() < deadline) continue;
    const { troubles = [] } = (await user.readStatus()) ?? {};
    const problems = troubles.map(({ title, advice }) => `${title}: ${advice}`);
    rule(false, 'all runs at rest', () => problems.join('\n') || 'status reports no problem');
  }
}

/** Starts what a story has left stopped. Compares the engines with `service ls`. */
async function isAllRunning(site: Site, user: User): Promise<boolean> {
  const health = await user.readStatus();
  const services = await user.listServices();
  for (const { spec, stopped } of services) if (stopped) await user.run(`service start --detach ${spec.name}`);
  return (
    health?.under_way.length === 0 &&
    services.every(({ spec }) => site.countRunning(spec.name) === spec.mode.replicated?.replicas)
  );
}
