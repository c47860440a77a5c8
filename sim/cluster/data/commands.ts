/** Draws any command that touches a volume, whether it makes sense now or not. */
import { formatRfc3339 } from '../../../lib/clock.js';
import type { Site } from './site.js';
import { DB, STACK } from './stack.js';

export function anyCommand(site: Site): string {
  const { dice, clock } = site.around;
  const volume = dice.pick([DB, ...site.setup.volumes]);
  const { hostname: node } = dice.pick([site.primary, site.standby, site.anyHost()]);
  const past = formatRfc3339(clock.now() - dice.pick([2_000, 10_000, 40_000]));
  const ofSets = ['backup', 'backup', 'restore', 'restore --yes', 'restore --test', 'cancel'];
  return dice.pick([
    `volume move ${volume}`,
    `volume move ${volume}`,
    `volume move ${volume} ${node}`,
    `volume backup ${volume}`,
    `volume restore ${volume}`,
    `volume restore --yes ${dice.pick(['', `--node ${node} `])}${volume}`,
    `volume restore --yes --at ${past} ${volume}`,
    `volume restore --test ${volume}`,
    `volume use ${volume} ${node}`,
    `volume use ${dice.pick(['--empty', '--standby'])} ${volume}`,
    `volume rm ${dice.pick(['', '--force '])}${node}:${volume}`,
    `volume rm --stale ${volume}`,
    `volume cancel ${volume}`,
    ...(site.setup.hasSets ? ofSets.map((verb) => `stack ${verb} ${STACK}`) : []),
  ]);
}
