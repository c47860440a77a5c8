import type { ContainerConfig, RunningContainerInfo } from '../engine/engine.js';

/** Returns what an engine reports of a container with this configuration, if its image has no command. */
export function describeConfig({
  name,
  Image = '',
  Entrypoint = [],
  Cmd = [],
  Env = [],
  HostConfig,
}: ContainerConfig): RunningContainerInfo {
  const mounts = (HostConfig?.Mounts ?? []).flatMap(
    ({ Type: type, Source: source, Target: target, ReadOnly = false }) =>
      type === 'bind' || type === 'volume' ? { type, source, target, read_only: ReadOnly } : [],
  );
  return { name, image: Image, command: [Entrypoint, Cmd].flat(), env: Env, mounts };
}
