/**
 * Prints the "Target:" line that begins a plan, a deploy and a rollback, and names the stack, the cluster and the
 * files. The line goes to stderr, since scripts read stdout.
 */
import { shellQuote } from '../../../lib/shell-quote.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { readHistory } from '../../../stackfiles/deploy/history.js';
import type { LoadedStack } from '../../../stackfiles/load.js';
import type { App, Io } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { DEFAULT_HOST } from '../../connect.js';
import { LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { asLines } from '../../render/visible.js';
import type { Found } from './find-files.js';
import { changedSourceWarnings, filesText, variablesText } from '../../../model/revision/sources.js';
import { stackServices } from './load.js';
import { sourcesRead } from './sources.js';

interface Loaded extends Pick<LoadedStack, 'project' | 'builds'> {
  stack: string;
  found: Found;
}

interface Target {
  stack: string;
  isNew?: boolean;
  /** Unset for a rollback, which reads no files. */
  sources?: DeploySources;
}

export function tellTarget(app: App, { stack, isNew, sources }: Target, { quiet }: { quiet?: boolean }): void {
  const { context = LOCAL_CONTEXT } = app.target;
  const place = app.host === DEFAULT_HOST ? 'this host' : app.host;
  const cluster = context === LOCAL_CONTEXT ? place : `${context} (${place})`;
  const read = sources ? `; ${filesText(sources)}; ${variablesText(sources)}` : '';
  app.result.add({
    stack,
    target: {
      context: app.target.context ?? null,
      host: app.host,
      files: sources?.files,
      variables: sources?.variables,
    },
  });
  if (!quiet) app.io.err(asLines([`Target: ${isNew ? 'new ' : ''}stack ${stack} on ${cluster}${read}`]));
}

/**
 * Calls `load` to read the stack files, and holds back their warnings until the target line is printed. The returned
 * `warnings` are for the plan.
 */
export async function loadWithTarget<Stack extends Loaded>(
  app: App,
  flags: { quiet?: boolean },
  load: (io: Io) => Promise<Stack>,
): Promise<Stack & { sources: DeploySources; warnings: string[] }> {
  const { io } = app;
  const held: string[] = [];
  try {
    const loaded = await load({ ...io, err: (text) => void held.push(Buffer.from(text).toString()) });
    const { stack, project, builds, found } = loaded;
    const sources = sourcesRead(io, project, found);
    const { revisions } = await readHistory(contextOf(app), stack, { withServices: false });
    const isNew = revisions.length === 0 && (await stackServices(app, stack)).length === 0;
    tellTarget(app, { stack, isNew, sources }, flags);
    const warnings = [
      ...changedSourceWarnings(stack, revisions, sources),
      ...(app.endpoint.isLocal ? [] : overrideWarnings(found)),
    ];
    // The plan is printed only after the build. Warn now, so that the user can press Ctrl-C during the build.
    if (builds.length > 0) app.warn(warnings);
    return { ...loaded, sources, warnings };
  } finally {
    for (const text of held) io.err(text);
    app.result.addWarnings(held.map((text) => text.trimEnd()));
  }
}

function overrideWarnings({ files: [file = ''], override }: Found): string[] {
  if (override === undefined) return [];
  return [
    `${override} goes to a remote cluster, although no -c names it. Such a file often has the ports and settings of development. ` +
      `To leave it out, add "-c ${shellQuote(file)}". To keep it, name both files`,
  ];
}
