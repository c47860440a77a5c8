/** The user does what `swarm status` prints. */
import { rule } from '../../context.js';
import type { Standby } from '../postgres/programs.js';
import type { Site } from './site.js';
import { DB } from './stack.js';
import type { User } from './user.js';

/** Other commands only show something, or are for a node that is gone for good. */
const REMEDY = /"swarm ((?:volume (?:use|restore|rm|move|backup|cancel)|stack (?:backup|restore|cancel)) [^"]+)"/g;

/** Mostly takes the first remedy, which should be the best. `screen`: what `status` has printed. */
export async function followAdvice(site: Site, user: User, screen: string): Promise<void> {
  const { dice } = site.around;
  const remedies = [...screen.matchAll(REMEDY)].map(([, line = '']) => line);
  if (remedies.length === 0) return;
  const line = dice.pick(dice.chance(600) ? remedies.slice(0, 1) : remedies);
  const { answer } = await user.run(line.replace(/\bNODE\b/, site.anyHost().hostname));
  if (answer === 'done') user.count('advice');
}

/** Throws if `status` advises to give the data up, and is silent about this standby, which was in sync until its fault. */
export function checkOffersStandby(site: Site, screen: string, { host, volume }: Standby): void {
  const copy = host.disk.volumes.get(volume);
  if (!copy?.database || (site.ledgerOf(DB).owed & ~copy.writes) === 0n) return;
  const isSilent = screen.includes(`volume use --empty ${DB}`) && !screen.includes(`volume use --standby ${DB}`);
  rule(!isSilent, 'status offers the standby', () => `${host.id} has its volume:\n${screen}`);
}
