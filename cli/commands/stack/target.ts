/**
 * Prints the "Target:" line with which `stack plan`, `stack deploy` and `stack rollback` begin. It names the stack, the
 * cluster and the stack files, so that the user notices a wrong one. A `Project` is the parsed content of the stack
 * files, as in Compose, and a revision is the stored record of an earlier deploy. `app.result` collects the command's
 * JSON output. The line goes to stderr, since scripts read stdout.
 */
import { isAbsolute, join, relative, resolve } from 'node:path';
import { fetchStackHistory } from '../../../client/history.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import {
  describeSourceFiles,
  describeVariableSources,
  findDeploySources,
  NO_FINDINGS,
  SHELL_SOURCE,
  STORED_VARIABLES_SOURCE,
} from '../../../model/revision/sources.js';
import { createWarning, type Warning } from '../../../model/warnings/warning.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackRevision } from '../../../proto/types.js';
import type { LoadedStack } from '../../../stackfiles/load.js';
import { getVariable } from '../../../stackfiles/origin.js';
import type { Project } from '../../../stackfiles/project.js';
import { listAbsentSources } from '../../../stackfiles/variables/uses.js';
import type { App, Io } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { DEFAULT_HOST } from '../../connect.js';
import { LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { joinLines } from '../../render/escape.js';
import type { StackFilePaths } from './find-files.js';
import { listAncestorFolders } from './find-files.js';
import { identifyGitRepository } from './git.js';
import { fetchStackServices, fileExists } from './load.js';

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

interface TargetLineOptions {
  quiet?: boolean;
  /** For the deploy of a followed branch, whose socket is the leader's own. */
  hidesCluster?: boolean;
}

export function printDeployTarget(
  app: App,
  { stack, isNew, sources }: DeployTarget,
  { quiet, hidesCluster }: TargetLineOptions,
): void {
  const { context = LOCAL_CONTEXT } = app.target;
  const hostLabel = app.host === DEFAULT_HOST ? 'this host' : app.host;
  const cluster = context === LOCAL_CONTEXT ? hostLabel : `${context} (${hostLabel})`;
  const clusterText = hidesCluster ? '' : ` on ${cluster}`;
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
  if (!quiet) app.io.err(joinLines([`Target: ${isNew ? 'new ' : ''}stack ${stack}${clusterText}${sourcesText}`]));
}

/**
 * Calls `load` to read the stack files, and holds back their warnings until the target line is printed. The caller
 * shows the returned `warnings` with the deploy's plan.
 */
export async function loadWithTarget<Stack extends LoadedStackFiles>(
  app: App,
  flags: TargetLineOptions & { io: Io; isRemote: boolean; heldWarnings?: string[] | undefined },
  load: (io: Io) => Promise<Stack>,
): Promise<Stack & { sources: DeploySources; warnings: Warning[] }> {
  const { io, isRemote } = flags;
  const bufferedOutput: string[] = [];
  try {
    const loaded = await load({ ...io, err: (text) => void bufferedOutput.push(Buffer.from(text).toString()) });
    const { stack, project, builds, found } = loaded;
    const { revisions } = await fetchStackHistory(createClusterContext(app), stack, { withServices: false });
    const sources = await listDeploySources(io, project, found, revisions);
    const isNew = revisions.length === 0 && (await fetchStackServices(app, stack)).length === 0;
    printDeployTarget(app, { stack, isNew, sources }, flags);
    const lastFiles = findDeploySources(revisions)?.files ?? [];
    const hasNewFile = sources.files.some((file) => !lastFiles.includes(file));
    const warnings = isRemote && hasNewFile ? listOverrideWarnings(found) : [];
    // The plan is printed only after the images are built. Warn now, so that the user can press Ctrl-C during the
    // build.
    if (builds.length > 0 && !isSameMessage(findDeploySources(revisions)?.files ?? [], sources.files))
      app.warn(warnings);
    return { ...loaded, sources, warnings };
  } finally {
    if (flags.heldWarnings) flags.heldWarnings.push(...bufferedOutput);
    else printFileWarnings(app, bufferedOutput);
  }
}

/** Each text ends with its line break. */
export function printFileWarnings(app: App, texts: readonly string[]): void {
  for (const text of texts) app.io.err(text);
  app.result.addWarnings(texts.map((text) => text.trimEnd()));
}

/** Warns that a Compose override file, which was found by its default name, is being deployed to a remote cluster. */
function listOverrideWarnings({ files: [file = ''], override }: StackFilePaths): Warning[] {
  if (override === undefined) return [];
  return [
    createWarning(
      'override_file_deployed',
      `${override} goes to a remote cluster, although no -c names it. Such a file often has the ports and settings of development. ` +
        `To leave it out, add "-c ${shellQuote(file)}". To keep it, name both files`,
    ),
  ];
}

/**
 * Lists the stack files and the sources of variables (env files, the shell, and the variables stored in the cluster)
 * that a deploy has read. The deploy prints and records this list. `absent` has the variables and optional env files
 * that the stack files name, but that were missing (`gaps`).
 */
async function listDeploySources(
  io: Io,
  { services, source }: Project,
  { files, envFile }: StackFilePaths,
  history: readonly StackRevision[],
): Promise<DeploySources> {
  const exists = (path: string): boolean => fileExists(io, path);
  // Names are relative to the git repository, so that prod/compose.yaml differs from staging/compose.yaml.
  const ancestors = listAncestorFolders(source.folder).map((up) => resolve(source.folder, up));
  const checkout = ancestors.find((folder) => exists(join(folder, '.git')));
  const root = checkout ?? source.folder;
  const toDisplayName = (path: string): string => {
    if (/^(-|\/dev\/stdin|\/(dev|proc\/[^/]+)\/fd\/\d+)$/.test(path)) return 'a pipe';
    const absolute = resolve(io.cwd, path);
    const name = relative(root, absolute);
    // The relative path to a distant file, such as /etc/shop.env, would depend on where the checkout is.
    return name.startsWith('../../') ? absolute : name;
  };
  const serviceEnvFiles = Object.values(services)
    .flatMap(({ env_file = [] }) => env_file)
    .flatMap((file) => (typeof file === 'string' ? file : (file.path ?? [])));
  const { stored: storedVariables } = source;
  const envFiles = [
    ...(envFile ?? [join(source.folder, '.env')].filter(exists)),
    ...serviceEnvFiles.filter(exists).sort(),
  ].filter((path) => !storedVariables.isImported(resolve(io.cwd, path)));
  const shellVariables = [...source.usedVariables].filter(
    (name) => !storedVariables.get(name) && getVariable(io.env, name) !== undefined,
  );
  const names = files.map(toDisplayName);
  // Outside a repository, files are often generated under a new name for each deploy.
  const earlierNames = history.flatMap(({ sources }) =>
    checkout !== undefined && sources?.repository && !sources.is_from_web_ui ? sources.files : [],
  );
  const unread = [...new Set(earlierNames)].filter(
    (name) => !names.includes(name) && !isAbsolute(name) && exists(join(root, name)),
  );
  return {
    files: names,
    definition_id: '',
    is_from_web_ui: false,
    is_from_branch: false,
    shell_variables: shellVariables.sort(),
    unset_variables: [],
    built_images: [],
    build_variables: [],
    findings: { ...NO_FINDINGS, unread_files: unread },
    repository: checkout === undefined ? null : await identifyGitRepository(io, checkout),
    absent: listAbsentSources(source.uses),
    variables: [
      ...(storedVariables.isEmpty ? [] : [STORED_VARIABLES_SOURCE]),
      ...new Set(envFiles.map(toDisplayName)),
      ...(shellVariables.length > 0 ? [SHELL_SOURCE] : []),
    ],
  };
}
