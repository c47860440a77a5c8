/** Reads the current resource usage of all nodes from the latest samples of the usage history. */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { nodeName } from '../../../model/node/name.js';
import type { UsageLine } from '../../../model/usage/history.js';
import type { Fill, NodeUse } from '../../protocol/nodes.js';
import type { Context } from '../context.js';

/**
 * A minute's sample enters the history some seconds after the minute ends. Samples older than this do not count as
 * current.
 */
const RECENT: Millis = 150_000;
const MEASURES = ['cpu', 'memory', 'disk'] as const;

export async function useOfNodes({ cluster, call, clock, mirror }: Context): Promise<NodeUse[]> {
  const since = rfc3339(clock.now() - RECENT);
  const { series } = await cluster.getUsage({ kind: 'node', since, measures: [...MEASURES] }, call);
  const linesByName = new Map(series.map(({ name, lines }) => [name, lines]));
  const up = [...mirror.state.nodes.values()].filter(({ status }) => status.state !== 'down');
  return up.map((node) => {
    // In the history, nodes that share a name are listed by their ids.
    const lines = linesByName.get(node.id) ?? linesByName.get(nodeName(node)) ?? [];
    const use: NodeUse = { id: node.id };
    for (const measure of MEASURES) {
      const fill = lastOf(lines.find((line) => line.measure === measure));
      if (fill) use[measure] = fill;
    }
    return use;
  });
}

function lastOf(line: UsageLine | undefined): Fill | undefined {
  const at = line?.means.findLastIndex((mean) => !Number.isNaN(mean)) ?? -1;
  const [used, total] = [line?.means[at], line?.limits[at]];
  return used !== undefined && total ? { used, total } : undefined;
}
