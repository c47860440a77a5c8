import { Option } from 'commander';
import type { Spot } from '../../../engine/places.js';
import { swarmError } from '../../../lib/errors.js';
import { BUILT_LABEL } from '../../../model/image/built.js';
import { copyName } from '../../../model/image/pulled.js';
import { digestOf } from '../../../model/image/reference.js';
import type { App } from '../../app.js';
import { readRevisionNeeds } from '../../../stackfiles/deploy/history.js';
import { contextOf } from '../../cluster-client.js';
import { isAbsent, NodeEngine } from '../../containers/engine.js';
import { findNodes, onEach } from '../../containers/node-engines.js';
import { collect } from '../../flags/define.js';
import { parseFilters } from '../../flags/pairs.js';
import { bytesSize, shortId } from '../../../lib/human.js';
import { sameAs } from '../../flags/scripting.js';
import { confirm, type AddCommand } from '../shared.js';

interface Options {
  all?: boolean;
  force?: boolean;
  revisions?: boolean;
  filter?: string[];
  node?: string[];
}

const warning = (what: string): string =>
  `WARNING! This will remove all ${what} from every node.\nAre you sure you want to continue?`;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--filter <filter>', 'Provide filter values (e.g. "until=168h")', collect)
    .option('--node <node>', 'Only on this node. May be given several times', collect);
  command.addOption(new Option('-a, --all', 'Remove all unused images, not just dangling ones'));
  command
    .addOption(new Option('-f, --force', 'Do not prompt for confirmation'))
    .addOption(sameAs('-y, --yes', 'force'));
  command.addOption(new Option('--revisions', 'Also remove images that a rollback to a kept revision would use'));
  command.addHelpText(
    'after',
    `
An image is unused on a node if no container there uses it, even if tasks on other nodes do. The node pulls it again when
it needs it. Images of kept revisions stay, unless --revisions is given. Those of services with "--pull never" stay on
all nodes, in their present and their previous version.

Without --all, each engine removes what "docker image prune" does there. An engine that keeps images in containerd, the
default since Docker Engine 29, then keeps the earlier versions of services. Unused images that
"swarm stack deploy --build" has made are removed with or without --all.

Example: remove images without a container that were created more than a week ago
  swarm image prune --all --force --filter until=168h`,
  );
  command.action(
    app.action<Options>(async (_, { all = false, force = false, revisions = false, filter = [], node: names }) => {
      const what = all
        ? 'images without at least one container associated to them'
        : 'dangling images and unused images of "stack deploy --build"';
      if (!force && !(await confirm(app, warning(what))))
        throw swarmError('USAGE', { why: 'image prune has been cancelled' });
      const engine = new NodeEngine(app);
      const given = Object.entries(parseFilters(filter)).map(([key, { values }]) => [key, values] as const);
      const passes = passesOf(all, Object.fromEntries(given), await unpulled(app));
      const { images } = revisions ? { images: [] } : await readRevisionNeeds(contextOf(app));
      const copies = images.filter((image) => digestOf(image) !== '').map(copyName);
      let reclaimed = 0;
      const code = await onEach(app, await findNodes(app, names), async (node) => {
        const ofRevisions = await idsOn(engine, node, [...images, ...copies]);
        const before = reclaimed;
        for (const { filters, keep } of passes) {
          const query = new URLSearchParams({ filters: JSON.stringify(filters) });
          for (const image of [...keep, ...ofRevisions]) query.append('keep', image);
          const answer = await engine.post<{ SpaceReclaimed: number }>(node, `/images/prune?${query.toString()}`);
          reclaimed += answer.SpaceReclaimed;
        }
        app.io.out(`${node.name}: reclaimed ${bytesSize(reclaimed - before)}\n`);
      });
      app.io.out(`Total reclaimed space: ${bytesSize(reclaimed)}\n`);
      return code;
    }),
  );
};

type Filters = Readonly<Record<string, string[]>>;

/**
 * Returns the prune requests to send to each node. Built images need a second pass: their earlier versions keep their
 * tags, so engines do not count them as dangling.
 */
function passesOf(
  all: boolean,
  given: Filters,
  needed: Iterable<string>,
): { filters: Filters; keep: Iterable<string> }[] {
  if (all) return [{ filters: { dangling: ['false'], ...given }, keep: needed }];
  const label = [...(given['label'] ?? []), BUILT_LABEL];
  return [
    { filters: { dangling: ['true'], ...given }, keep: [] },
    { filters: { dangling: ['false'], ...given, label }, keep: needed },
  ];
}

/** Returns the short ids of the `images` that the node has. A few hundred full names would not fit into a request. */
async function idsOn(engine: NodeEngine, node: Spot, images: readonly string[]): Promise<string[]> {
  const ids = new Set<string>();
  for (const image of images) {
    try {
      const { Id } = await engine.get<{ Id: string }>(node, `/images/${encodeURIComponent(image)}/json`);
      ids.add(shortId(Id.replace('sha256:', '')));
    } catch (error) {
      if (!isAbsent(error)) throw error;
    }
  }
  return [...ids];
}

/** Returns the images that no node can pull again: the current and previous images of services with "--pull never". */
async function unpulled({ cluster }: App): Promise<Set<string>> {
  const { services } = await cluster.listServices({});
  const specs = services.flatMap(({ service }) => [service?.spec, service?.previous_spec]);
  const containers = specs.flatMap((spec) => spec?.task_template?.container_spec ?? []);
  return new Set(containers.filter(({ never_pull }) => never_pull).map(({ image }) => image));
}
