/** Masks a service's passwords in its log lines, for a user who may not see its specification's values. */
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { Service, Task } from '../../proto/types.js';
import type { TimelineEntry } from '../timeline/types.js';
import { keepText, type TextRedactor } from '../variables/redact.js';
import { hideSpecValues } from './hiding.js';
import { createCopyMasker } from './password-copies.js';
import { maskPasswords } from './passwords.js';

export interface LogMaskerSource {
  findTask: (id: string) => Task | undefined;
  findService: (name: string) => Service | undefined;
  maySeeValues: (service: Service | undefined) => boolean;
}

const maskerByService = new WeakMap<Service, TextRedactor>();

/** Tasks of the previous specification run on during an update, and their lines outlast it. */
function createServiceMasker({ spec, previous_spec }: Service): TextRedactor {
  const settings: [string, string][] = [];
  for (const each of previous_spec ? [spec, previous_spec] : [spec])
    hideSpecValues(each, (path, value) => {
      settings.push([path, value]);
      return value;
    });
  return createCopyMasker(settings);
}

export const getServiceMasker = (service: Service): TextRedactor =>
  maskerByService.getOrInsertComputed(service, createServiceMasker);

/** Serves one call, since a search names the task of a line only in an earlier response. */
export class LogMasker {
  readonly #source: LogMaskerSource;
  readonly #serviceNameByTask = new Map<string, string>();

  constructor(source: LogMaskerSource) {
    this.#source = source;
  }

  maskResponse<Response extends { lines?: LogLine[]; origins?: LogOrigin[] }>(response: Response): Response {
    const { lines, origins = [] } = response;
    for (const { task_id, service_name } of origins) this.#serviceNameByTask.set(task_id, service_name);
    const maskers = new Map<string, TextRedactor>();
    const maskLine = (line: LogLine): LogLine => {
      const mask = maskers.getOrInsertComputed(line.task_id, (id) => this.#findMasker(this.#findServiceName(id)));
      if (mask === keepText) return line;
      const text = line.data.toString();
      const masked = mask(text);
      return masked === text ? line : { ...line, data: Buffer.from(masked) };
    };
    return lines ? { ...response, lines: lines.map(maskLine) } : response;
  }

  maskEntry<Entry extends TimelineEntry>(entry: Entry): Entry {
    if (entry.log_lines.length === 0) return entry;
    const mask = this.#findMasker(entry.service);
    return { ...entry, log_lines: entry.log_lines.map((line) => mask(line)) };
  }

  #findServiceName(taskId: string): string {
    return this.#serviceNameByTask.get(taskId) ?? this.#source.findTask(taskId)?.service_name ?? '';
  }

  /** The passwords of a removed service are no longer known, so all that looks like one is masked. */
  #findMasker(serviceName: string): TextRedactor {
    const service = this.#source.findService(serviceName);
    if (this.#source.maySeeValues(service)) return keepText;
    return service ? getServiceMasker(service) : maskPasswords;
  }
}
