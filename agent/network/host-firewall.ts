/**
 * Keeps the host's own firewalls (iptables, firewalld, and other programs' nftables chains) open for this node's
 * overlay networks. If a firewall rejects our rules, the node reports that to the managers as a "fault": a problem of
 * the node, with advice for the administrator.
 */
import type { Log } from '../../lib/log.js';
import { FIREWALLD_TABLE } from '../../model/firewall/firewalld.js';
import { usesTunnel } from '../../model/network/encryption.js';
import type { FaultKind, FaultTracker } from '../faults.js';
import { collectError, runForOutput, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import {
  parseForeignInputChains,
  reconcileInputChains,
  reconcileIptables,
  listOpenings,
  listProbeOpenings,
  buildTunnelRules,
  buildIptablesRules,
  type NftChain,
} from './firewall.js';
import { getBridgeName, WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { reconcileTrustedZone, listInterfacesToTrust, readZones, createFirewalldFault } from './firewalld.js';
import type { HostDevice } from './readback.js';
import type { NetworkRecordIndex } from './records.js';
import { NFT_LIST } from '../../host/network/table.js';

const FIREWALL_FAULT: FaultKind = {
  code: 'firewall_refused',
  text: 'published ports, encrypted traffic or the names of services may be blocked there',
  advice: 'Let swarmd add rules to the table that the error names. It keeps trying',
};

interface HostFirewallOptions {
  commands: CommandRunner;
  /**
   * The overlay networks that the managers have sent to this node. `records.mesh` lists those of the routing mesh: the
   * ingress network, and the networks that extend it with more addresses.
   */
  records: NetworkRecordIndex;
  faults: FaultTracker;
  log: Log;
}

export class HostFirewall {
  readonly #options: HostFirewallOptions;
  readonly #warning: DedupedWarning;
  /** Whether ip6tables may have rules of ours, for example from an earlier process. */
  #mayHaveIpv6Rules = true;

  constructor(options: HostFirewallOptions) {
    this.#options = options;
    this.#warning = new DedupedWarning(options.log, 'a firewall on this host refuses the rules for overlay networks');
  }

  /**
   * Returns the errors that are worth a quick retry. If another program has locked its nftables table against our
   * rules, that error is left out, since a retry would fail too.
   */
  async reconcile(devices: readonly HostDevice[]): Promise<string[]> {
    const { commands, records, faults } = this.#options;
    const hasNetworks = records.networks.size > 0;
    /** The VXLAN port within the WireGuard tunnel. Undefined if no network is encrypted. */
    const tunnelVxlanPort = records.networks.values().find(usesTunnel)?.data_path_port;
    const errors = await this.#reconcileIptables(hasNetworks, tunnelVxlanPort);
    const chains: NftChain[] = [];
    await collectError(errors, async () =>
      chains.push(...parseForeignInputChains(await runForOutput(commands, [...NFT_LIST, 'chains']))),
    );
    /**
     * The packets that other programs' input chains must accept: DNS queries, encrypted VXLAN, and replies to
     * connectivity probes.
     */
    const packetsToAccept = [
      ...listOpenings(hasNetworks, tunnelVxlanPort),
      ...listProbeOpenings(hasNetworks, tunnelVxlanPort),
    ];
    const firewalldChains = chains.filter(({ table }) => table === FIREWALLD_TABLE);
    const otherChains = chains.filter((chain) => !firewalldChains.includes(chain));
    const chainErrors = await reconcileInputChains(commands, otherChains, packetsToAccept);

    // firewalld can be opened in two ways: by adding our rules to its nftables table, or by putting our interfaces into
    // its trusted zone. Both are tried. If firewalld has locked its table, only the second way works.
    const isTableLocked = (await reconcileInputChains(commands, firewalldChains, packetsToAccept)).length > 0;
    let trustedInterfaces = [WIREGUARD_DEVICE];
    const zoneErrors: string[] = [];
    if (firewalldChains.length > 0 && devices.length > 0)
      await collectError(zoneErrors, async () => {
        const zones = await readZones(commands);
        trustedInterfaces = hasNetworks ? listInterfacesToTrust(devices, zones) : [];
        await reconcileTrustedZone(commands, trustedInterfaces, zones);
      });

    this.#warning.update([...chainErrors, ...zoneErrors].join('; '));
    faults.reportError(FIREWALL_FAULT, hasNetworks ? [...errors, ...chainErrors].join('; ') : '');
    faults.reportError(createFirewalldFault(trustedInterfaces), isTableLocked ? zoneErrors.join('; ') : '');
    return errors;
  }

  async #reconcileIptables(hasNetworks: boolean, tunnelVxlanPort: number | undefined): Promise<string[]> {
    const { commands, records } = this.#options;
    const errors: string[] = [];
    const ingressBridges = records.mesh.map(({ vni }) => getBridgeName(vni));
    await collectError(errors, () =>
      reconcileIptables(commands, 'iptables', buildIptablesRules(ingressBridges, hasNetworks)),
    );
    const ipv6IngressBridges = records.mesh.flatMap(({ vni, ipam }) =>
      ipam.some(({ subnet }) => subnet.includes(':')) ? getBridgeName(vni) : [],
    );
    const ipv6Rules = [...buildIptablesRules(ipv6IngressBridges, false), ...buildTunnelRules(tunnelVxlanPort)];
    if (ipv6Rules.length > 0 || this.#mayHaveIpv6Rules)
      await collectError(errors, () => reconcileIptables(commands, 'ip6tables', ipv6Rules));
    this.#mayHaveIpv6Rules = ipv6Rules.length > 0;
    return errors;
  }
}
