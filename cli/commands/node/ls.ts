/**
 * `swarm node ls`: lists the nodes, and then warns on stderr about problems of nodes, of their reverse proxies and of
 * TLS certificates.
 */
import { getNodeReason } from '../../../model/reasons.js';
import { describeProxyProblem, findProxyProblem } from '../../../model/route/proxy-problem.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { SwarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { formatShortList } from '../../../lib/short-list.js';
import { renderList } from '../../render/list.js';
import { buildNodeColumns } from '../../render/node.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import { addListOptions, getListFormat, buildListRequest, type AddCommand, type ListOptions } from '../shared.js';
import { getNodeName } from '../../../model/node/name.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning, printWarning } from '../../render/warning.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command).action(
    app.action<ListOptions>(async (_, options) => {
      const { nodes } = await app.cluster.listNodes(buildListRequest(options));
      const { node_id } = await callUnary(app.local, 'GetStatus', {});
      const rows = nodes.sort((a, b) => compareNaturally(getNodeName(a), getNodeName(b)));
      const outputFormat = getListFormat(options);
      app.io.out(toRawOutput(renderList(rows, buildNodeColumns(node_id), outputFormat)));
      if (outputFormat.quiet || !['', 'table'].includes(outputFormat.format)) return;
      for (const node of rows) {
        const notice = node.description?.notice ?? '';
        /**
         * Why the node is in its state. 'refused': the managers reject the node, since it has reported something
         * impossible. 'copied': another machine also runs as this node. For these reasons, the status message is
         * printed instead of `notice`, which is a warning that the node reports about itself.
         */
        const reason = getNodeReason(node.status);
        if (reason === 'refused' || reason === 'copied' || reason === 'in_another_swarm')
          app.io.err(
            joinLines([formatWarning(createWarning('node_refused', `${getNodeName(node)} is ${node.status.message}`))]),
          );
        else if (notice !== '')
          app.io.err(joinLines([formatWarning(createWarning('node_notice', `${getNodeName(node)}: ${notice}`))]));
        const proxyProblem = findProxyProblem(node);
        if (proxyProblem)
          app.io.err(
            joinLines([
              formatWarning(
                createWarning('node_proxy_problem', `${getNodeName(node)}: ${describeProxyProblem(proxyProblem)}`),
              ),
            ]),
          );
      }
      if (rows.some(({ description }) => description?.proxy)) await warnAboutCertificates(app);
      const versions = describeVersionSkew(rows);
      if (versions !== '')
        printWarning(app.io, createWarning('versions_differ', `nodes run different versions of swarm-ts: ${versions}`));
    }),
  );
};

/**
 * Warns about the TLS certificates of HTTP routes that have expired, or whose renewal is overdue. `node ls` does this
 * because it is the list that people look at most, and no certificate authority sends an email before a certificate
 * expires.
 */
async function warnAboutCertificates(app: App): Promise<void> {
  const { routes } = await app.cluster.listRoutes({}).catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return { routes: [] }; // a worker may be allowed to list nodes, but never routes
  });
  for (const state of ['expired', 'overdue'] as const) {
    const hosts = new Set(
      routes.flatMap(({ route, certificate }) => (route && certificate?.state === state ? [route.host] : [])),
    );
    if (hosts.size > 0)
      app.io.err(
        joinLines([
          formatWarning(
            createWarning(
              'site_certificate_state',
              `the certificate of ${formatShortList([...hosts])} is ${state}: see "swarm route ls"`,
            ),
          ),
        ]),
      );
  }
}

/**
 * Lists each version with its nodes, or returns "" if all nodes run the same version. Versions should differ only
 * during an upgrade.
 */
function describeVersionSkew(nodes: readonly Node[]): string {
  const byVersion = new Map<string, string[]>();
  for (const node of nodes) {
    if (!node.description) continue; // the node has never connected
    const version = node.description.swarm_version;
    byVersion.set(version, [...(byVersion.get(version) ?? []), getNodeName(node)]);
  }
  if (byVersion.size < 2) return '';
  return [...byVersion].map(([version, names]) => `${version} (${formatShortList(names)})`).join(', ');
}
