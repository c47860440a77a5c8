/**
 * Passes a parsed project from the reader's process to the server, which asks the cluster about its mounts. A message
 * between processes carries no functions, so their results travel instead.
 */
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import type { Project, ProjectSource } from '../../../stackfiles/project.js';
import { StoredVariables } from '../../../stackfiles/variables/stored.js';

export interface ProjectMessage extends Omit<Project, 'source'> {
  source: Omit<ProjectSource, 'stored' | 'readData' | 'isContentOmitted'>;
  /** The files of secrets and configs, by path. A file whose content is omitted is absent. */
  contents: Map<string, Uint8Array>;
  omittedKeys: Set<string>;
}

export function toProjectMessage(project: Project): ProjectMessage {
  const { stored: _stored, readData, isContentOmitted, ...source } = project.source;
  const message: ProjectMessage = { ...project, source, contents: new Map(), omittedKeys: new Set() };
  for (const section of ['secrets', 'configs'] as const)
    for (const [name, { file, environment = '', external }] of Object.entries(project[section])) {
      const key = `${section}.${name}.${file === undefined ? 'environment' : 'file'}`;
      if (isContentOmitted(key, file ?? environment)) message.omittedKeys.add(key);
      else if (file !== undefined && !external) message.contents.set(file, readData(file));
    }
  return message;
}

export function fromProjectMessage(
  { source, contents, omittedKeys, ...project }: ProjectMessage,
  stored: VariableList,
): Project {
  return {
    ...project,
    source: {
      ...source,
      stored: new StoredVariables(stored, source.folder),
      readData: (path) => contents.get(path) ?? new Uint8Array(),
      isContentOmitted: (key) => omittedKeys.has(key),
    },
  };
}
