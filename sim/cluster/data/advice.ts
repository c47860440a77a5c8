/** The user does what `swarm status` prints. */
import { rule } from '../../context.js';
import { dataOf, type Standby } from '../postgres/programs.js';
import type { Site } from './site.js';
import { DB } from './stack.js';
import type { User } from './user.js';

/** Other commands only show something, or are for a node that is gone for good. */
const REMEDY =
  /"swarm ((?:volume (?:use|cp|restore|rm|move|backup|cancel)|stack (?:backup|restore|cancel)|node restore) [^"]+)"/g;

/** Mostly takes the first remedy, which should be the best. `screen`: what `status` has printed. */
export async function followAdvice(site: Site, user: User, screen: string): Promise<void> {
  const { dice } = site.around;
  // The `volume use` after a `volume cp` is no remedy by itself.
  const remedies = [...screen.replaceAll(/"[^"]+" and SELECT/g, '').matchAll(REMEDY)].map(([, line = '']) => line);
  if (remedies.length === 0) return;
  const line = dice.pick(dice.chance(600) ? remedies.slice(0, 1) : remedies);
  if (line.startsWith('volume cp ')) return returnToClone(site, user, line);
  const { answer } = await user.run(line.replace(/\bNODE\b/, site.anyHost().hostname));
  if (answer === 'done') user.count('advice');
}

/** Copies the volume of a former standby into place, chooses it, and runs `SELECT pg_promote()`. */
async function returnToClone(site: Site, user: User, line: string): Promise<void> {
  const { cluster, servers } = site;
  const [, node, clone = ''] = /(\S+):(\S+) /.exec(line) ?? [];
  const host = cluster.hosts.find(({ id, hostname }) => node === id || node === hostname);
  const saved = host && user.save(host, clone);
  if (!saved) return;
  await user.whileStopped(async () => {
    await user.load(saved, host, DB, { tells: true });
    await user.run(`volume use ${DB} ${host.id}`);
  });
  await site.until(10_000, () => servers.running('primary').some((each) => each.host === host));
  endRecoveries(site, user);
}

/** `SELECT pg_promote()` in each task of the database that has started on the files of a standby. */
export function endRecoveries({ servers, around }: Site, user: User): void {
  for (const server of servers.running('primary').filter((each) => dataOf(each).isStandby)) {
    around.trace(`user: SELECT pg_promote() on ${server.host.id}`);
    user.count('pg_promote');
    servers.change(server, servers.promoted(dataOf(server)));
  }
}

/** Throws if `status` advises to give the data up, and is silent about this standby, which was in sync until its fault. */
export function checkOffersStandby(site: Site, screen: string, { host, volume }: Standby): void {
  const copy = host.disk.volumes.get(volume);
  if (!copy?.database || (site.ledgerOf(DB).owed & ~copy.writes) === 0n) return;
  const isSilent = screen.includes(`volume use --empty ${DB}`) && !screen.includes(`volume use --standby ${DB}`);
  rule(!isSilent, 'status offers the standby', () => `${host.id} has its volume:\n${screen}`);
}
