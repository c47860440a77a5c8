/** Virtual machines, and the laptop from which a user installs swarm-ts on them. */
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { haproxyImage } from '../images/haproxy.js';
import { archiveOf } from '../images/image.js';
import { resticImage } from '../images/restic.js';
import { Customer } from '../lab/customer.js';
import { Lab } from '../lab/lab.js';
import { foldersOf, OWN_SOFTWARE } from '../lab/software.js';
import { LabSsh } from '../lab/ssh.js';
import { getDebianDisk } from './debian-disk.js';
import { VirtualMachine } from './virtual-machine.js';

export interface Installation {
  lab: Lab;
  user: Customer;
  /** h1, h2 and so on. They have the images of HAProxy and restic, and nothing of swarm-ts. */
  machines: VirtualMachine[];
}

/** The laptop lends its Node.js to the servers, which a distribution's build could not do. */
const SOFTWARE = { ...OWN_SOFTWARE, node: '26' };

/** The laptop has `swarmTs` as swarm-ts.tgz. Everything is removed after the test. Throws SoftwareUnavailable. */
export async function startMachines(t: TestContext, count: number, swarmTs: Promise<Buffer>): Promise<Installation> {
  const [disk, archive, images] = await Promise.all([
    getDebianDisk(),
    swarmTs,
    Promise.all([haproxyImage().then(archiveOf), resticImage().then(archiveOf)]),
    foldersOf(SOFTWARE),
  ]);
  const lab = await Lab.up({ name: `vm-${process.pid}`, hosts: count + 1, owned: true, software: SOFTWARE });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  const user = await Customer.withoutServers(lab, ssh, archive);
  const start = async (host: string): Promise<VirtualMachine> => {
    const machine = await VirtualMachine.create(lab, host, { disk, ssh, user });
    for (const image of images) await machine.run('docker load --quiet', readFileSync(image));
    return machine;
  };
  return { lab, user, machines: await Promise.all(lab.hosts.slice(0, count).map(({ name }) => start(name))) };
}
