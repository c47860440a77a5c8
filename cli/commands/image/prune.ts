/**
 * `swarm image prune`: removes unused images from every node. It spares images that a rollback to a stored revision
 * would need, images that no node can pull again, and the swarm's own tools.
 */
import { Option } from 'commander';
import type { ContainerAddress } from '../../../engine/container-location.js';
import { swarmError } from '../../../lib/errors.js';
import { BUILT_LABEL } from '../../../model/image/built.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { listSystemImageNames } from '../../../model/image/system-images.js';
import type { App } from '../../app.js';
import { isNotFound, NodeEngineClient } from '../../containers/engine.js';
import { findReadyNodes, forEachNode } from '../../containers/node-engines.js';
import { collectValues } from '../../flags/define.js';
import { parseFilters } from '../../flags/pairs.js';
import { formatDockerBytes, shortenId } from '../../../lib/human.js';
import { createYesOption } from '../../flags/scripting.js';
import { confirm } from '../../confirm.js';
import type { AddCommand } from '../shared.js';

interface Options {
  all?: boolean;
  revisions?: boolean;
  filter?: string[];
  node?: string[];
}

const formatWarning = (description: string): string =>
  `WARNING! This will remove all ${description} from every node.\nAre you sure you want to continue?`;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--filter <filter>', 'Provide filter values (e.g. "until=168h")', collectValues)
    .option('--node <node>', 'Only on this node. May be given several times', collectValues);
  command.addOption(new Option('-a, --all', 'Remove all unused images, not just dangling ones'));
  command
    .addOption(new Option('-f, --force', 'Do not prompt for confirmation').implies({ yes: true }))
    .addOption(createYesOption());
  command.addOption(new Option('--revisions', 'Also remove images that a rollback to a kept revision would use'));
  command.addHelpText(
    'after',
    `
An image is unused on a node if no container there uses it, even if tasks on other nodes do. The node pulls it again when
it needs it. Images of kept revisions stay, unless --revisions is given. Those of services with "--pull never" stay on
all nodes, in their present and their previous version. So do the images of restic and of the proxy.

Without --all, each engine removes what "docker image prune" does there. An engine that keeps images in containerd, the
default since Docker Engine 29, then keeps the earlier versions of services. Unused images that
"swarm stack deploy --build" has made are removed with or without --all.

Example: remove images without a container that were created more than a week ago
  swarm image prune --all --yes --filter until=168h`,
  );
  command.action(
    app.action<Options>(async (_, { all = false, revisions = false, filter = [], node: names }) => {
      const description = all
        ? 'images without at least one container associated to them'
        : 'dangling images and unused images of "stack deploy --build"';
      if (!(await confirm(app, formatWarning(description))))
        throw swarmError('USAGE', { why: 'image prune has been cancelled' });
      const engine = new NodeEngineClient(app);
      const userFilters = Object.entries(parseFilters(filter)).map(([key, { values }]) => [key, values] as const);
      const passes = planPrunePasses(all, Object.fromEntries(userFilters), await listNeverPulledImages(app));
      const needs = revisions ? { images: [] } : await app.cluster.getRevisionNeeds({});
      const images = [...needs.images, ...(await fetchSystemImageNames(app))];
      /**
       * An image that was copied from node to node has lost its registry digest, and has a tag derived from that digest
       * instead. Those tags must be kept too.
       */
      const copyTags = images.filter((image) => getImageDigest(image) !== '').map(toImageCopyName);
      let reclaimed = 0;
      const code = await forEachNode(app, await findReadyNodes(app, names), async (node) => {
        const neededImageIds = await listImageIds(engine, node, [...images, ...copyTags]);
        const reclaimedBefore = reclaimed;
        for (const { filters, keep } of passes) {
          const query = new URLSearchParams({ filters: JSON.stringify(filters) });
          for (const image of [...keep, ...neededImageIds]) query.append('keep', image);
          const response = await engine.post<{ SpaceReclaimed: number }>(node, `/images/prune?${query.toString()}`);
          reclaimed += response.SpaceReclaimed;
        }
        app.io.out(`${node.name}: reclaimed ${formatDockerBytes(reclaimed - reclaimedBefore)}\n`);
      });
      app.io.out(`Total reclaimed space: ${formatDockerBytes(reclaimed)}\n`);
      return code;
    }),
  );
};

type Filters = Readonly<Record<string, string[]>>;

/**
 * Returns the prune requests to send to each node. Images that `stack deploy --build` has built need a second pass:
 * their earlier versions keep their tags, so engines do not count them as dangling.
 */
function planPrunePasses(
  all: boolean,
  userFilters: Filters,
  protectedImages: Iterable<string>,
): { filters: Filters; keep: Iterable<string> }[] {
  if (all) return [{ filters: { dangling: ['false'], ...userFilters }, keep: protectedImages }];
  const label = [...(userFilters['label'] ?? []), BUILT_LABEL];
  return [
    { filters: { dangling: ['true'], ...userFilters }, keep: [] },
    { filters: { dangling: ['false'], ...userFilters, label }, keep: protectedImages },
  ];
}

/**
 * Returns the short ids of the `images` that the node has. A few hundred complete image references would not fit into a
 * request.
 */
async function listImageIds(
  engine: NodeEngineClient,
  node: ContainerAddress,
  images: readonly string[],
): Promise<string[]> {
  const ids = new Set<string>();
  for (const image of images) {
    try {
      const { Id } = await engine.get<{ Id: string }>(node, `/images/${encodeURIComponent(image)}/json`);
      ids.add(shortenId(Id.replace('sha256:', '')));
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
  return [...ids];
}

async function fetchSystemImageNames({ cluster }: App): Promise<string[]> {
  const [settings, { targets }] = await Promise.all([cluster.getCluster({}), cluster.listBackupTargets({})]);
  return listSystemImageNames(settings, targets);
}

/** Returns the images that no node can pull again: the current and previous images of services with "--pull never". */
async function listNeverPulledImages({ cluster }: App): Promise<Set<string>> {
  const { services } = await cluster.listServices({});
  const specs = services.flatMap(({ service }) => [service?.spec, service?.previous_spec]);
  const containers = specs.flatMap((spec) => spec?.task_template?.container_spec ?? []);
  return new Set(containers.filter(({ never_pull }) => never_pull).map(({ image }) => image));
}
