/** Lists the stack files and the sources of variables that a deploy has read. */
import { join, relative, resolve } from 'node:path';
import { STORED_SOURCE } from '../../../model/revision/sources.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { variable } from '../../../stackfiles/origin.js';
import type { Project } from '../../../stackfiles/project.js';
import type { Io } from '../../app.js';
import { foldersFrom, type Found } from './find-files.js';
import { fileExists } from './load.js';

const SHELL = 'shell';

export function sourcesRead(io: Io, { services, source }: Project, { files, envFile }: Found): DeploySources {
  const exists = (path: string): boolean => fileExists(io, path);
  // Names are relative to the git repository, so that prod/compose.yaml differs from staging/compose.yaml.
  const above = foldersFrom(source.folder).map((up) => resolve(source.folder, up));
  const root = above.find((folder) => exists(join(folder, '.git'))) ?? source.folder;
  const nameOf = (path: string): string => {
    if (/^(-|\/dev\/stdin|\/(dev|proc\/[^/]+)\/fd\/\d+)$/.test(path)) return 'a pipe';
    const absolute = resolve(io.cwd, path);
    const name = relative(root, absolute);
    // The relative path to a distant file, such as /etc/shop.env, would depend on where the checkout is.
    return name.startsWith('../../') ? absolute : name;
  };
  const ofServices = Object.values(services)
    .flatMap(({ env_file = [] }) => env_file)
    .flatMap((file) => (typeof file === 'string' ? file : (file.path ?? [])));
  const { stored } = source;
  const envFiles = [
    ...(envFile ?? [join(source.folder, '.env')].filter(exists)),
    ...ofServices.filter(exists).sort(),
  ].filter((path) => !stored.replaces(resolve(io.cwd, path)));
  const usesShell = [...source.usedVariables].some((name) => !stored.get(name) && variable(io.env, name) !== undefined);
  return {
    files: files.map(nameOf),
    absent: [...new Set(source.uses.gaps.flatMap((gap) => (gap.kind === 'file' ? [] : gap.source)))],
    variables: [
      ...(stored.isEmpty ? [] : [STORED_SOURCE]),
      ...new Set(envFiles.map(nameOf)),
      ...(usesShell ? [SHELL] : []),
    ],
  };
}
