/**
 * Gives each new container limits for the size of its log and for its open files, unless its service or the engine
 * already sets them.
 *
 * An engine does not report the `log-opts` and `default-ulimits` of its configuration, and options in a request would
 * override them. But the engine shows these defaults when a container is inspected. So a probe container, which never
 * starts, is created to reveal them.
 */
import type { ContainerInspectInfo, HostConfig } from 'dockerode';
import type { EngineClient } from '../../engine/client.js';
import { isLogUnlimited, JSON_FILE, type LogConfig } from '../../engine/log-files.js';
import { LOG_PROBE_NAME } from '../../engine/own-containers.js';
import { limits } from '../../lib/limits.js';
import { isNotFound } from './docker-errors.js';
import type { ContainerConfig } from './engine.js';
import type { OpenFilesCeiling } from './open-files.js';

/**
 * Returns the log config to request, with a size limit if the log would otherwise be unlimited. An empty `Type` selects
 * the engine's default log driver. An engine adds its default options only to containers that use its default driver.
 */
export function withLogLimit(requested: LogConfig, engineDefault: LogConfig): LogConfig {
  const Type = requested.Type || engineDefault.Type;
  const effective = { ...(Type === engineDefault.Type && engineDefault.Config), ...requested.Config };
  if (!isLogUnlimited({ Type, Config: effective })) return requested;
  const files = effective['max-file'] || String(limits.container_log_files);
  return { Type, Config: { ...requested.Config, 'max-size': `${limits.container_log_file_mb}m`, 'max-file': files } };
}

const hasOpenFilesLimit = ({ Ulimits }: HostConfig): boolean => Ulimits?.some(({ Name }) => Name === 'nofile') ?? false;

export class DefaultLimits {
  readonly #engine: Pick<EngineClient, 'get' | 'post' | 'delete'>;
  readonly #ceiling: Pick<OpenFilesCeiling, 'read' | 'forget'> | undefined;
  #engineDefaults: Promise<HostConfig> | undefined;

  /** `ceiling` finds the highest possible limit of open files. It is undefined for an engine on another host. */
  constructor(
    engine: Pick<EngineClient, 'get' | 'post' | 'delete'>,
    ceiling?: Pick<OpenFilesCeiling, 'read' | 'forget'>,
  ) {
    this.#engine = engine;
    this.#ceiling = ceiling;
  }

  /**
   * Returns the config with the default limits. Can fail like the creation of the container, e.g. if the image is
   * missing.
   */
  async apply(config: ContainerConfig): Promise<ContainerConfig> {
    return this.#limitOpenFiles(await this.#limitLog(config));
  }

  /** Drops the cached defaults. Call this when the engine may have restarted, since only then do its options change. */
  invalidate(): void {
    this.#engineDefaults = undefined;
    this.#ceiling?.forget();
  }

  async #limitLog(config: ContainerConfig): Promise<ContainerConfig> {
    const requested: LogConfig = config.HostConfig?.LogConfig ?? { Type: '' };
    if (!isLogUnlimited({ ...requested, Type: requested.Type || JSON_FILE })) return config;
    const { Type, Config } = withLogLimit(
      requested,
      (await this.#getEngineDefaults(config.Image)).LogConfig ?? { Type: '' },
    );
    return { ...config, HostConfig: { ...config.HostConfig, LogConfig: { Type, Config: Config ?? {} } } };
  }

  async #limitOpenFiles(config: ContainerConfig): Promise<ContainerConfig> {
    const requested = config.HostConfig ?? {};
    const ceiling = hasOpenFilesLimit(requested) ? undefined : this.#ceiling?.read();
    if (ceiling === undefined || hasOpenFilesLimit(await this.#getEngineDefaults(config.Image))) return config;
    const count = Math.min(limits.container_open_files, ceiling);
    const Ulimits = [...(requested.Ulimits ?? []), { Name: 'nofile', Soft: count, Hard: count }];
    return { ...config, HostConfig: { ...requested, Ulimits } };
  }

  async #getEngineDefaults(image: string): Promise<HostConfig> {
    while (this.#engineDefaults) {
      // If another caller's probe fails, probe again, since the cause may be that caller's image.
      const [probe] = await Promise.allSettled([this.#engineDefaults]);
      if (probe.status === 'fulfilled') return probe.value;
    }
    this.#engineDefaults = this.#probe(image).catch((error: unknown) => {
      this.invalidate();
      throw error;
    });
    return this.#engineDefaults;
  }

  async #probe(Image: string): Promise<HostConfig> {
    await this.#removeProbe(); // a crashed daemon may have left one
    const body = { Image, Cmd: ['none'], HostConfig: { NetworkMode: 'none' } };
    await this.#engine.post('/containers/create', { query: { name: LOG_PROBE_NAME }, body });
    const { HostConfig } = await this.#engine.get<ContainerInspectInfo>(`/containers/${LOG_PROBE_NAME}/json`);
    await this.#removeProbe();
    return HostConfig;
  }

  async #removeProbe(): Promise<void> {
    await this.#engine.delete(`/containers/${LOG_PROBE_NAME}`, { v: true }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}
