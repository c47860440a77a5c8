import type { Features } from '../../../../model/features/features.js';
import { FOREIGN_TEMPLATES, ROUTES_LEVEL } from '../../../../model/features/table.js';
import { tcpTargets } from '../../../../model/route/ports.js';
import { hasForeignTemplate } from '../../../../model/template/template.js';
import type { Task } from '../../../../proto/types.js';
import { nodeLevel } from '../../objects/levels.js';
import { nodes, type Filter } from './filter.js';

/** No single field marks this feature: a readiness check that has no port, and takes it from a route. */
const READY_BY_ROUTE = { name: 'x-ready without a port', level: ROUTES_LEVEL };
const checksRoutedPort = ({ spec: { ready }, ports, route_ports }: Task): boolean =>
  route_ports.length > 0 && ready !== null && ready.path !== '' && ready.port === 0 && tcpTargets(ports).length === 0;

/** Requires a node whose version supports every feature of the task. An older agent would run the task without them. */
export const featureLevel =
  (features: Features): Filter =>
  (task) => {
    const used = [
      // An older node checks what it knows of a confinement. It may have the task's data, so it must still get the task.
      // A node of any version keeps a task `ready`, which is all that `prepared_ahead` needs.
      ...features.above(0, 'Task', { ...task, confinement: null, prepared_ahead: false }),
      ...(checksRoutedPort(task) ? [READY_BY_ROUTE] : []),
      ...(hasForeignTemplate(task.spec.container_spec) ? [FOREIGN_TEMPLATES] : []),
    ];
    used.sort((a, b) => b.level - a.level);
    const needed = used[0]?.level;
    if (needed === undefined) return undefined;
    const namesAbove = (level: number): string =>
      used.flatMap((feature) => (feature.level > level ? feature.name : [])).join(', ');
    return {
      key: namesAbove(0),
      isOfNode: true,
      fits: ({ node }) => nodeLevel(node) >= needed,
      refusals: ({ node }) => [
        `its swarmd is too old for ${namesAbove(nodeLevel(node))}: it has feature level ${nodeLevel(node)}, and needs level ${needed}`,
      ],
      explain: (count) => `swarmd too old for ${namesAbove(needed - 1)} on ${nodes(count)}`,
    };
  };
