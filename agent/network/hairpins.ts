/**
 * Lets packets return through the bridge port by which they came. A container that connects to its own virtual address
 * needs this. Each start of a container adds a port, so this uses sysfs, which takes no process.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { line } from '../../host/network/line.js';
import { bridgeOf, vniOf } from '../../host/network/names-of-devices.js';
import type { Commands } from './commands.js';
import type { Device } from './readback.js';

export interface HairpinHost {
  commands: Commands;
  devices: { look(): Promise<Device[]> };
}

const isContainerPort = (name: string): boolean => vniOf(name) === undefined;

function isOwnBridge(name: string): boolean {
  const vni = vniOf(name);
  return vni !== undefined && name === bridgeOf(vni);
}

/** `known`: the devices as of the last check. */
export async function enableHairpins({ commands, devices }: HairpinHost, known: readonly Device[]): Promise<void> {
  const bridges = known.map(({ name }) => name).filter(isOwnBridge);
  const { deviceFolder } = commands;
  if (deviceFolder !== undefined && bridges.length > 0 && (await tryWriteModes(deviceFolder, bridges))) return;
  const ports = (await devices.look()).filter(
    ({ name, master, hairpin }) => isOwnBridge(master) && isContainerPort(name) && !hairpin,
  );
  if (ports.length === 0) return;
  const lines = ports.map(({ name }) => line`link set dev ${name} type bridge_slave hairpin on` + '\n');
  // A port may have been removed with its container since the check.
  await commands.run(['ip', '-force', '-batch', '-'], lines.join(''));
}

/** Returns false if sysfs is read-only or shows another network namespace, or if a device has just been removed. */
async function tryWriteModes(deviceFolder: string, bridges: readonly string[]): Promise<boolean> {
  try {
    for (const folder of bridges.map((bridge) => join(deviceFolder, bridge, 'brif'))) {
      for (const port of readdirSync(folder).filter(isContainerPort)) {
        const file = join(folder, port, 'hairpin_mode');
        // Only a write waits for the kernel's lock of the devices.
        if (readFileSync(file, 'utf8').trim() !== '1') await writeFile(file, '1', { flag: 'r+' });
      }
    }
    return true;
  } catch {
    return false;
  }
}
