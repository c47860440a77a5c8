/** Lists the stack files and the sources of variables that a deploy has read. */
import { join, relative, resolve } from 'node:path';
import { STORED_VARIABLES_SOURCE } from '../../../model/revision/sources.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { getVariable } from '../../../stackfiles/origin.js';
import type { Project } from '../../../stackfiles/project.js';
import type { Io } from '../../app.js';
import { listAncestorFolders, type StackFilePaths } from './find-files.js';
import { fileExists } from './load.js';

const SHELL_SOURCE = 'shell';

export function listDeploySources(
  io: Io,
  { services, source }: Project,
  { files, envFile }: StackFilePaths,
): DeploySources {
  const exists = (path: string): boolean => fileExists(io, path);
  // Names are relative to the git repository, so that prod/compose.yaml differs from staging/compose.yaml.
  const ancestors = listAncestorFolders(source.folder).map((up) => resolve(source.folder, up));
  const root = ancestors.find((folder) => exists(join(folder, '.git'))) ?? source.folder;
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
  const { stored } = source;
  const envFiles = [
    ...(envFile ?? [join(source.folder, '.env')].filter(exists)),
    ...serviceEnvFiles.filter(exists).sort(),
  ].filter((path) => !stored.isImported(resolve(io.cwd, path)));
  const usesShell = [...source.usedVariables].some(
    (name) => !stored.get(name) && getVariable(io.env, name) !== undefined,
  );
  return {
    files: files.map(toDisplayName),
    absent: [...new Set(source.uses.gaps.flatMap((gap) => (gap.kind === 'file' ? [] : gap.source)))],
    variables: [
      ...(stored.isEmpty ? [] : [STORED_VARIABLES_SOURCE]),
      ...new Set(envFiles.map(toDisplayName)),
      ...(usesShell ? [SHELL_SOURCE] : []),
    ],
  };
}
