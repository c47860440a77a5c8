/**
 * Enables hairpin mode on the containers' bridge ports, so that packets can return through the port by which they came.
 * A container that connects to its own virtual IP needs this. Each container start adds a port, so this file prefers
 * sysfs, which needs no child process.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { safeLine } from '../../host/network/safe-line.js';
import { getBridgeName, parseDeviceVni } from '../../host/network/device-names.js';
import type { CommandRunner } from './commands.js';
import type { HostDevice } from './readback.js';

export interface HairpinHost {
  commands: CommandRunner;
  devices: { listDevices(): Promise<HostDevice[]> };
}

/**
 * The devices that the agent creates have the VXLAN network identifier (VNI) of their overlay network in their name.
 * All other ports of our bridges belong to containers.
 */
const isContainerPort = (name: string): boolean => parseDeviceVni(name) === undefined;

function isOwnBridge(name: string): boolean {
  const vni = parseDeviceVni(name);
  return vni !== undefined && name === getBridgeName(vni);
}

/**
 * Enables hairpin mode on every container port of the overlay networks' bridges. `knownDevices` are the host's network
 * devices as the caller last listed them. `commands.deviceFolder` is the sysfs folder of network devices; if it is
 * undefined or unusable, `ip` is run instead.
 */
export async function enableHairpins(
  { commands, devices }: HairpinHost,
  knownDevices: readonly HostDevice[],
): Promise<void> {
  const bridges = knownDevices.map(({ name }) => name).filter(isOwnBridge);
  const { deviceFolder } = commands;
  if (deviceFolder !== undefined && bridges.length > 0 && (await tryEnableHairpinsInSysfs(deviceFolder, bridges)))
    return;
  const ports = (await devices.listDevices()).filter(
    ({ name, master, hairpin }) => isOwnBridge(master) && isContainerPort(name) && !hairpin,
  );
  if (ports.length === 0) return;
  const lines = ports.map(({ name }) => safeLine`link set dev ${name} type bridge_slave hairpin on` + '\n');
  // `-force` continues after an error: a port may have been removed with its container since it was listed.
  await commands.run(['ip', '-force', '-batch', '-'], lines.join(''));
}

/** Returns false if sysfs is read-only or shows another network namespace, or if a device has just been removed. */
async function tryEnableHairpinsInSysfs(deviceFolder: string, bridges: readonly string[]): Promise<boolean> {
  try {
    for (const folder of bridges.map((bridge) => join(deviceFolder, bridge, 'brif'))) {
      for (const port of readdirSync(folder).filter(isContainerPort)) {
        const file = join(folder, port, 'hairpin_mode');
        // Reads first, because only a write waits for the kernel's lock on network devices.
        if (readFileSync(file, 'utf8').trim() !== '1') await writeFile(file, '1', { flag: 'r+' });
      }
    }
    return true;
  } catch {
    return false;
  }
}
