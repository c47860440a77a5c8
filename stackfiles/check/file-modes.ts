/**
 * Compose mounts the file of a secret or config with its own mode. A stack has only the content, and gives it the mode
 * 0444. That breaks two kinds of files, which their content identifies.
 */
import { formatShortList } from '../../lib/short-list.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { readObjectData } from '../convert/objects.js';
import type { Project } from '../project.js';

const SENSITIVE_FILES = [
  { start: '#!', advice: 'so they cannot run as scripts. Write "mode: 0555"' },
  { start: '-----BEGIN OPENSSH PRIVATE KEY', advice: 'which ssh refuses for a key. Write "mode: 0400"' },
];

export function listFileModeWarnings(project: Project): Warning[] {
  const files = (['secret', 'config'] as const).flatMap((kind) => {
    const grants = Object.values(project.services).flatMap((service) => service[`${kind}s`] ?? []);
    const keys = new Set(grants.filter(({ mode }) => mode === undefined).map(({ source = '' }) => source));
    return [...keys]
      .filter((key) => project[`${kind}s`][key]?.file !== undefined)
      .map((key) => ({ path: `${kind}s.${key}`, data: readObjectData(project, kind, key) }));
  });
  return SENSITIVE_FILES.flatMap(({ start, advice }) => {
    const paths = files
      .filter(({ data }) => data.toString('latin1', 0, start.length) === start)
      .map(({ path }) => path);
    if (paths.length === 0) return [];
    return createWarning(
      'default_file_mode',
      `${formatShortList(paths)}: unlike in Compose, such files get the mode 0444, ${advice} beside "source" in the service`,
    );
  });
}
