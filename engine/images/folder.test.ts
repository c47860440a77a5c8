import assert from 'node:assert/strict';
import test from 'node:test';
import { getImagesFolder } from './folder.js';

test('images are in the folder of the engine, or of the containerd that it uses', () => {
  const DockerRootDir = '/data/docker';
  const DriverStatus: [string, string][] = [['driver-type', 'io.containerd.snapshotter.v1']];
  const at = (Address: string) => ({ Containerd: { Address } });
  assert.equal(getImagesFolder({ DockerRootDir, DriverStatus: null }), DockerRootDir);
  assert.equal(
    getImagesFolder({
      DockerRootDir,
      DriverStatus: [['Backing Filesystem', 'extfs']],
      ...at('/run/containerd/containerd.sock'),
    }),
    DockerRootDir,
  );
  assert.equal(
    getImagesFolder({ DockerRootDir, DriverStatus, ...at('/run/containerd/containerd.sock') }),
    '/var/lib/containerd',
  );
  assert.equal(
    getImagesFolder({ DockerRootDir, DriverStatus, ...at('/var/run/docker/containerd/containerd.sock') }),
    DockerRootDir,
  );
});
