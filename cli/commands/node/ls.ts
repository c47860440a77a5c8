import { nodeReason } from '../../../model/reasons.js';
import { proxyNotice, proxyTrouble } from '../../../model/route/proxy-trouble.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { SwarmError } from '../../../lib/errors.js';
import { naturalOrder } from '../../../lib/human.js';
import { someOf } from '../../../lib/some-of.js';
import { renderList } from '../../render/list.js';
import { nodeColumns } from '../../render/node.js';
import { asLines, exact } from '../../render/visible.js';
import { addListOptions, listFormat, listRequest, type AddCommand, type ListOptions } from '../shared.js';
import { nodeName } from '../../../model/node/name.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command).action(
    app.action<ListOptions>(async (_, options) => {
      const { nodes } = await app.cluster.listNodes(listRequest(options));
      const { node_id } = await unary(app.local, 'GetStatus', {});
      const rows = nodes.sort((a, b) => naturalOrder(nodeName(a), nodeName(b)));
      const shape = listFormat(options);
      app.io.out(exact(renderList(rows, nodeColumns(node_id), shape)));
      if (shape.quiet || !['', 'table'].includes(shape.format)) return;
      for (const node of rows) {
        const notice = node.description?.notice ?? '';
        const reason = nodeReason(node.status);
        if (reason === 'refused' || reason === 'copied' || reason === 'in_another_swarm')
          app.io.err(asLines([`Warning: ${nodeName(node)} is ${node.status.message}`]));
        else if (notice !== '') app.io.err(asLines([`Warning: ${nodeName(node)}: ${notice}`]));
        const proxy = proxyTrouble(node);
        if (proxy) app.io.err(asLines([`Warning: ${nodeName(node)}: ${proxyNotice(proxy)}`]));
      }
      if (rows.some(({ description }) => description?.proxy)) await warnOfCertificates(app);
      const versions = differentVersions(rows);
      if (versions !== '') app.io.err(`Warning: nodes run different versions of swarm-ts: ${versions}\n`);
    }),
  );
};

/**
 * Warns here because no certificate authority sends an email before a certificate expires, and `node ls` is the list
 * that people look at most.
 */
async function warnOfCertificates(app: App): Promise<void> {
  const { routes } = await app.cluster.listRoutes({}).catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return { routes: [] }; // a worker may be allowed to list nodes, but never routes
  });
  for (const state of ['expired', 'overdue'] as const) {
    const hosts = new Set(
      routes.flatMap(({ route, certificate }) => (route && certificate?.state === state ? [route.host] : [])),
    );
    if (hosts.size > 0)
      app.io.err(asLines([`Warning: the certificate of ${someOf([...hosts])} is ${state}: see "swarm route ls"`]));
  }
}

/**
 * Lists each version with its nodes, or returns "" if all nodes run the same version. Versions should differ only
 * during an upgrade.
 */
function differentVersions(nodes: readonly Node[]): string {
  const byVersion = new Map<string, string[]>();
  for (const node of nodes) {
    if (!node.description) continue; // the node has never connected
    const version = node.description.swarm_version || 'an earlier one';
    byVersion.set(version, [...(byVersion.get(version) ?? []), nodeName(node)]);
  }
  if (byVersion.size < 2) return '';
  return [...byVersion].map(([version, names]) => `${version} (${someOf(names)})`).join(', ');
}
