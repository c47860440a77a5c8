/** Refuses the encrypted secrets, configs and mounted files that a task would get, unless its app decrypts them. */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import type { ServiceBuild } from '../builds.js';
import {
  describeEncryptedFile,
  describeEncryptedTaskFile,
  findFileEncryption,
  type EncryptedFile,
  type EncryptionTool,
} from '../encrypted-files.js';
import type { ProblemCollector } from '../problems.js';
import { getSubpath, listMountedPaths, toProjectPath } from '../project-files/paths.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';

/** The name of a file in a container by which an app knows that it is encrypted, such as "secrets.enc.yaml". */
const ENCRYPTED_NAME = /(^|[._-])(enc|encrypted|sops)($|[._-])/i;

function isDecryptedByApp(service: ServiceConfig | undefined, target: string, tool: EncryptionTool): boolean {
  const { command, entrypoint, environment = {} } = service ?? {};
  const hints = [command, entrypoint, Object.keys(environment)].flat().join(' ');
  const toolName = tool === 'SOPS' ? /(^|[^a-z])sops($|[^a-z])/i : /git[_-]crypt/i;
  return ENCRYPTED_NAME.test(posix.basename(target)) || toolName.test(hints);
}

/** Reports the encrypted files of the secrets and configs that a service or a build uses. */
export function checkEncryptedObjects(
  project: Project,
  builds: readonly ServiceBuild[],
  problems: ProblemCollector,
): void {
  const { source } = project;
  for (const kind of ['secrets', 'configs'] as const)
    for (const [key, { file: path, external }] of Object.entries(project[kind])) {
      const setting = `${kind}.${key}.file`;
      if (path === undefined || external || source.isContentOmitted(setting, path)) continue;
      const tool = findFileEncryption(() => source.readData(path));
      if (!tool) continue;
      const file = { path: toProjectPath(project, path), tool };
      const report = (message: string): void =>
        problems.add(
          'FILE',
          source.positions.get(setting) ?? { file: '', line: 1, column: 1 },
          `${setting}: ${message}`,
        );
      const isNeededByTask = Object.values(project.services).some((service) =>
        service[kind]?.some(
          ({ source: granted, target = key }) => granted === key && !isDecryptedByApp(service, target, tool),
        ),
      );
      const isNeededByBuild =
        kind === 'secrets' &&
        builds.some(({ secrets }) => secrets.some((secret) => secret.key === key && !ENCRYPTED_NAME.test(secret.id)));
      if (isNeededByTask) report(describeEncryptedTaskFile(file));
      else if (isNeededByBuild)
        report(
          `${describeEncryptedFile(file)}. Builds get no sealed variables, so deploy from a checkout or a pipeline that has decrypted it`,
        );
    }
}

/** `files` are among those that the deploy uploads, with absolute paths. Throws FILE_ENCRYPTED. */
export function checkEncryptedMounts(project: Project, files: readonly EncryptedFile[]): void {
  for (const { path, tool } of files)
    for (const { source, uses } of listMountedPaths(project)) {
      const subpath = getSubpath(source, path);
      if (subpath === undefined) continue;
      const use = uses.find(
        ({ service, target }) => !isDecryptedByApp(project.services[service], posix.join(target, subpath), tool),
      );
      if (!use) continue;
      const why = describeEncryptedTaskFile({ path: toProjectPath(project, path), tool });
      const omission = subpath === '' ? '' : '. If nothing reads it, list it in .swarmignore';
      throw swarmError('FILE_ENCRYPTED', { service: use.service, why: why + omission });
    }
}
