/**
 * Finds the folder in which a container engine stores its images, so that callers can check the free space on that
 * disk.
 */

/** Fields of the engine's GET /info. */
export interface EngineStorage {
  DockerRootDir?: string;
  DriverStatus?: [name: string, value: string][] | null;
  /** The containerd that the engine uses. Engines before 27 do not report it. */
  Containerd?: { Address?: string } | null;
}

/**
 * Docker Engine 29 stores images in containerd, unless it was upgraded from an older version. If the engine uses the
 * system's containerd rather than its own, the images are in that containerd's folder.
 */
const CONTAINERD_DRIVER_TYPE = 'io.containerd.snapshotter.v1';
const SYSTEM_CONTAINERD = { address: '/run/containerd/containerd.sock', folder: '/var/lib/containerd' };

export function getImagesFolder({ DockerRootDir = '', DriverStatus, Containerd }: EngineStorage): string {
  const isInContainerd = DriverStatus?.some(
    ([name, value]) => name === 'driver-type' && value === CONTAINERD_DRIVER_TYPE,
  );
  return isInContainerd && Containerd?.Address === SYSTEM_CONTAINERD.address ? SYSTEM_CONTAINERD.folder : DockerRootDir;
}
