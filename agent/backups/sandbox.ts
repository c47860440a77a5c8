/**
 * A temporary container for the backup scripts that process files which a user's image has written. The container has
 * no access to the storage of the backups (the "backup target"), no credentials and no network, and can write only to
 * its volume. So a planted symlink or a malicious archive cannot reach anything else.
 */
import type { MountSettings } from 'dockerode';
import type { BackupDeps } from './deps.js';
import { ToolContainer } from './tool-container.js';

export interface SandboxOptions {
  /** The image of the backup tool restic that is configured for the backup target, or "" for the default image. */
  image: string;
  signal: AbortSignal;
  mounts: MountSettings[];
}

export class Sandbox extends ToolContainer {
  /** Creates a container, calls `use` with it, and then removes the container. Throws RESTIC_IMAGE. */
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
