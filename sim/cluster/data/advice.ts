/** The user does what `swarm status` prints. */
import type { Site } from './site.js';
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
