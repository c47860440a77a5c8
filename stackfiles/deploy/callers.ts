/**
 * Finds out whether other services of a stack call a service, also through a host name in a config or in an uploaded
 * project file.
 */
import { buffer } from 'node:stream/consumers';
import { limits } from '../../lib/limits.js';
import { callsService, namesHost } from '../../model/disruption/callers.js';
import { readFileset } from '../../model/project/fileset.js';
import { parseManifest } from '../../model/project/manifest.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { LocalFileset } from '../project-files/reader.js';
import type { StackObject } from '../stack-specs.js';

export interface StackContents {
  services: readonly ServiceSpec[];
  configs: readonly StackObject[];
  filesets: readonly LocalFileset[];
}

export async function isCalledInStack(service: ServiceSpec, stack: StackContents): Promise<boolean> {
  for (const caller of stack.services.filter(({ name }) => name !== service.name)) {
    if (callsService(caller, service)) return true;
    const { configs, project_mounts } = caller.task_template.container_spec;
    const mounted = stack.configs.filter(({ name }) => configs.some(({ config_name }) => config_name === name));
    if (mounted.some(({ data }) => namesHost(data.toString(), service))) return true;
    for (const fileset of stack.filesets.filter(({ digest }) => project_mounts.some((one) => one.digest === digest)))
      if (namesHost(await readSettings(fileset), service)) return true;
  }
  return false;
}

/**
 * Returns the text of a small fileset (one uploaded file or folder). A larger fileset holds code or data rather than
 * settings, and is skipped.
 */
async function readSettings(fileset: LocalFileset): Promise<string> {
  const entries = [...parseManifest(fileset.manifest).values()];
  const size = entries.reduce((sum, entry) => sum + (entry.kind === 'file' ? entry.size : 0), 0);
  if (size > limits.project_settings_bytes_max) return '';
  return readFileset(fileset.pack(), fileset.parts?.packed ?? fileset.digest, async ({ files }) => {
    const texts: string[] = [];
    for await (const { content } of files) texts.push((await buffer(content)).toString());
    return texts.join('\n');
  });
}
