/**
 * The container for scripts that process what a user's image has written. It has no access to the backup target, no
 * credentials and no network, and can write only to its volume. So a planted symlink or a malicious archive cannot
 * reach anything else.
 */
import type { MountSettings } from 'dockerode';
import type { BackupDeps } from './deps.js';
import { ToolContainer } from './tool-container.js';

export interface SandboxOptions {
  /** The backup target's restic image, or "" for the default. */
  image: string;
  signal: AbortSignal;
  mounts: MountSettings[];
}

export class Sandbox extends ToolContainer {
  /** Runs `use` with a new container, and removes it. Throws RESTIC_IMAGE. */
  static async use<Result>(
    deps: BackupDeps,
    { image, signal, mounts }: SandboxOptions,
    use: (sandbox: Sandbox) => Promise<Result>,
  ): Promise<Result> {
    const sandbox = new Sandbox(deps, image, signal);
    const capabilities = { CapDrop: ['ALL'], CapAdd: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] };
    try {
      await sandbox.create({
        HostConfig: { NetworkMode: 'none', ReadonlyRootfs: true, Mounts: mounts, ...capabilities },
      });
      await sandbox.start();
      return await use(sandbox);
    } finally {
      await sandbox.remove();
    }
  }
}
