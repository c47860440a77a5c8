/**
 * Prints the "Target:" line that begins a plan, a deploy and a rollback, and names the stack, the cluster and the
 * files. The line goes to stderr, since scripts read stdout.
 */
import { shellQuote } from '../../../lib/shell-quote.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { fetchStackHistory } from '../../../client/history.js';
import type { LoadedStack } from '../../../stackfiles/load.js';
import type { App, Io } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { DEFAULT_HOST } from '../../connect.js';
import { LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { joinLines } from '../../render/escape.js';
import type { StackFilePaths } from './find-files.js';
import {
  listChangedSourceWarnings,
  describeSourceFiles,
  describeVariableSources,
} from '../../../model/revision/sources.js';
import { fetchStackServices } from './load.js';
import { listDeploySources } from './sources.js';

interface LoadedStackFiles extends Pick<LoadedStack, 'project' | 'builds'> {
  stack: string;
  found: StackFilePaths;
}

interface DeployTarget {
  stack: string;
  isNew?: boolean;
  /** Unset for a rollback, which reads no files. */
  sources?: DeploySources;
}

export function printDeployTarget(
  app: App,
  { stack, isNew, sources }: DeployTarget,
  { quiet }: { quiet?: boolean },
): void {
  const { context = LOCAL_CONTEXT } = app.target;
  const hostLabel = app.host === DEFAULT_HOST ? 'this host' : app.host;
  const cluster = context === LOCAL_CONTEXT ? hostLabel : `${context} (${hostLabel})`;
  const sourcesText = sources ? `; ${describeSourceFiles(sources)}; ${describeVariableSources(sources)}` : '';
  app.result.add({
    stack,
    target: {
      context: app.target.context ?? null,
      host: app.host,
      files: sources?.files,
      variables: sources?.variables,
    },
  });
  if (!quiet) app.io.err(joinLines([`Target: ${isNew ? 'new ' : ''}stack ${stack} on ${cluster}${sourcesText}`]));
}

/**
 * Calls `load` to read the stack files, and holds back their warnings until the target line is printed. The returned
 * `warnings` are for the plan.
 */
export async function loadWithTarget<Stack extends LoadedStackFiles>(
  app: App,
  flags: { quiet?: boolean },
  load: (io: Io) => Promise<Stack>,
): Promise<Stack & { sources: DeploySources; warnings: string[] }> {
  const { io } = app;
  const bufferedOutput: string[] = [];
  try {
    const loaded = await load({ ...io, err: (text) => void bufferedOutput.push(Buffer.from(text).toString()) });
    const { stack, project, builds, found } = loaded;
    const sources = listDeploySources(io, project, found);
    const { revisions } = await fetchStackHistory(createClusterContext(app), stack, { withServices: false });
    const isNew = revisions.length === 0 && (await fetchStackServices(app, stack)).length === 0;
    printDeployTarget(app, { stack, isNew, sources }, flags);
    const warnings = [
      ...listChangedSourceWarnings(stack, revisions, sources),
      ...(app.endpoint.isLocal ? [] : listOverrideWarnings(found)),
    ];
    // The plan is printed only after the build. Warn now, so that the user can press Ctrl-C during the build.
    if (builds.length > 0) app.warn(warnings);
    return { ...loaded, sources, warnings };
  } finally {
    for (const text of bufferedOutput) io.err(text);
    app.result.addWarnings(bufferedOutput.map((text) => text.trimEnd()));
  }
}

function listOverrideWarnings({ files: [file = ''], override }: StackFilePaths): string[] {
  if (override === undefined) return [];
  return [
    `${override} goes to a remote cluster, although no -c names it. Such a file often has the ports and settings of development. ` +
      `To leave it out, add "-c ${shellQuote(file)}". To keep it, name both files`,
  ];
}
