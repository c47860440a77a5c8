import type { Node, Task } from '../../../../proto/types.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

interface Plugin {
  type: 'Volume' | 'Log';
  name: string;
}

/**
 * A filter of the scheduler: requires a node whose engine has the volume and log drivers that the task names. Returns
 * undefined if the task needs none. Tasks with the same `key` have the same requirement.
 */
export const requirePlugins: PlacementFilter = (task) => {
  const required = listRequiredPlugins(task);
  if (required.length === 0) return undefined;
  return {
    key: required.map(({ type, name }) => `${type}/${name}`).join(' '),
    dependsOnNodeOnly: true,
    fits: ({ node }) => required.every((plugin) => hasPlugin(node, plugin)),
    listRejections: ({ node }) =>
      required
        .filter((plugin) => !hasPlugin(node, plugin))
        .map(({ type, name }) => `its engine has no ${type.toLowerCase()} driver ${name}`),
    explain: (count) => `missing plugin on ${formatNodeCount(count)}`,
  };
};

/** Returns the task's drivers, except those that every engine has. */
function listRequiredPlugins({ spec }: Task): Plugin[] {
  const volumeDrivers = spec.container_spec.mounts.flatMap(({ type, volume_options }) => {
    const name = volume_options?.driver_config?.name ?? '';
    return type === 'volume' && name !== '' && name !== 'local' ? [name] : [];
  });
  const logDriver = spec.log_driver?.name ?? '';
  return [
    ...[...new Set(volumeDrivers)].map((name): Plugin => ({ type: 'Volume', name })),
    ...(logDriver !== '' && logDriver !== 'none' ? [{ type: 'Log', name: logDriver } as const] : []),
  ];
}

function hasPlugin({ description }: Node, { type, name }: Plugin): boolean {
  const installed = (description?.engine.plugins ?? []).filter((plugin) => plugin.type === type);
  // If an engine lists no log drivers at all, it does not report them, so the driver is assumed to exist (as in
  // swarmkit).
  if (type === 'Log' && installed.length === 0) return true;
  return installed.some((plugin) => plugin.name === name || plugin.name === `${name}:latest`);
}
