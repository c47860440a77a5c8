/** Keeps the host's own firewalls open for this node's networks, and reports those that reject our rules. */
import type { Log } from '../../lib/log.js';
import { FIREWALLD_TABLE } from '../../model/firewall/firewalld.js';
import { usesTunnel } from '../../model/network/encryption.js';
import type { FaultKind, Faults } from '../faults.js';
import { attempt, output, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import {
  inputChains,
  keepInputChains,
  keepRules,
  openings,
  probeOpenings,
  tunnelRules,
  wantedRules,
  type Chain,
} from './firewall.js';
import { bridgeOf, WIREGUARD } from '../../host/network/names-of-devices.js';
import { keepTrusted, namesToTrust, readZones, refusalToTrust } from './firewalld.js';
import type { Device } from './readback.js';
import type { Records } from './records.js';
import { NFT_LIST } from '../../host/network/table.js';

const REFUSES: FaultKind = {
  code: 'firewall_refused',
  text: 'published ports, encrypted traffic or the names of services may be blocked there',
  advice: 'Let swarmd add rules to the table that the error names. It keeps trying',
};

interface HostFirewallOptions {
  commands: Commands;
  records: Records;
  faults: Faults;
  log: Log;
}

export class HostFirewall {
  readonly #options: HostFirewallOptions;
  readonly #refused: Complaint;
  /** Whether ip6tables may have rules of ours, for example from an earlier process. */
  #mayHaveRules6 = true;

  constructor(options: HostFirewallOptions) {
    this.#options = options;
    this.#refused = new Complaint(options.log, 'a firewall on this host refuses the rules for overlay networks');
  }

  /**
   * Returns the errors that are worth a quick retry. A rejection by the program that owns a table is not among them,
   * since it will not change soon.
   */
  async keep(devices: readonly Device[]): Promise<string[]> {
    const { commands, records, faults } = this.#options;
    const hasNetworks = records.networks.size > 0;
    const port = [...records.networks.values()].find(usesTunnel)?.data_path_port;
    const errors = await this.#keepIptables(hasNetworks, port);
    const chains: Chain[] = [];
    await attempt(errors, async () => chains.push(...inputChains(await output(commands, [...NFT_LIST, 'chains']))));
    const wanted = [...openings(hasNetworks, port), ...probeOpenings(hasNetworks, port)];
    const ofFirewalld = chains.filter(({ table }) => table === FIREWALLD_TABLE);
    const others = chains.filter((chain) => !ofFirewalld.includes(chain));
    const refusals = await keepInputChains(commands, others, wanted);

    // Either method opens firewalld: our rules if firewalld has not locked its table, and otherwise the zone `trusted`.
    const isOwned = (await keepInputChains(commands, ofFirewalld, wanted)).length > 0;
    let trusted = [WIREGUARD];
    const zoneErrors: string[] = [];
    if (ofFirewalld.length > 0 && devices.length > 0)
      await attempt(zoneErrors, async () => {
        const zones = await readZones(commands);
        trusted = hasNetworks ? namesToTrust(devices, zones) : [];
        await keepTrusted(commands, trusted, zones);
      });

    this.#refused.about([...refusals, ...zoneErrors].join('; '));
    faults.noteError(REFUSES, hasNetworks ? [...errors, ...refusals].join('; ') : '');
    faults.noteError(refusalToTrust(trusted), isOwned ? zoneErrors.join('; ') : '');
    return errors;
  }

  async #keepIptables(hasNetworks: boolean, port: number | undefined): Promise<string[]> {
    const { commands, records } = this.#options;
    const errors: string[] = [];
    const bridges = records.mesh.map(({ vni }) => bridgeOf(vni));
    await attempt(errors, () => keepRules(commands, 'iptables', wantedRules(bridges, hasNetworks)));
    const bridges6 = records.mesh.flatMap(({ vni, ipam }) =>
      ipam.some(({ subnet }) => subnet.includes(':')) ? bridgeOf(vni) : [],
    );
    const rules6 = [...wantedRules(bridges6, false), ...tunnelRules(port)];
    if (rules6.length > 0 || this.#mayHaveRules6) await attempt(errors, () => keepRules(commands, 'ip6tables', rules6));
    this.#mayHaveRules6 = rules6.length > 0;
    return errors;
  }
}
