// Original file: proto/dispatcher.proto

import type { NodeNetworkInput as _swarm_v1_NodeNetworkInput, NodeNetwork as _swarm_v1_NodeNetwork } from '../../swarm/v1/NodeNetwork.js';
import type { NetworkEndpointInput as _swarm_v1_NetworkEndpointInput, NetworkEndpoint as _swarm_v1_NetworkEndpoint } from '../../swarm/v1/NetworkEndpoint.js';
import type { NetworkServiceInput as _swarm_v1_NetworkServiceInput, NetworkService as _swarm_v1_NetworkService } from '../../swarm/v1/NetworkService.js';
import type { PublishedPortInput as _swarm_v1_PublishedPortInput, PublishedPort as _swarm_v1_PublishedPort } from '../../swarm/v1/PublishedPort.js';
import type { NetworkPeerInput as _swarm_v1_NetworkPeerInput, NetworkPeer as _swarm_v1_NetworkPeer } from '../../swarm/v1/NetworkPeer.js';
import type { ProxyRecordInput as _swarm_v1_ProxyRecordInput, ProxyRecord as _swarm_v1_ProxyRecord } from '../../swarm/v1/ProxyRecord.js';
import type { RoutedServiceInput as _swarm_v1_RoutedServiceInput, RoutedService as _swarm_v1_RoutedService } from '../../swarm/v1/RoutedService.js';
import type { RouteTargetInput as _swarm_v1_RouteTargetInput, RouteTarget as _swarm_v1_RouteTarget } from '../../swarm/v1/RouteTarget.js';
import type { ServedCertificateInput as _swarm_v1_ServedCertificateInput, ServedCertificate as _swarm_v1_ServedCertificate } from '../../swarm/v1/ServedCertificate.js';
import type { LostTargetInput as _swarm_v1_LostTargetInput, LostTarget as _swarm_v1_LostTarget } from '../../swarm/v1/LostTarget.js';
import type { StoppingTargetInput as _swarm_v1_StoppingTargetInput, StoppingTarget as _swarm_v1_StoppingTarget } from '../../swarm/v1/StoppingTarget.js';

export interface NetworkChangesInput {
  'update_networks'?: (_swarm_v1_NodeNetworkInput)[];
  'remove_networks'?: (string)[];
  'update_endpoints'?: (_swarm_v1_NetworkEndpointInput)[];
  'remove_endpoints'?: (string)[];
  'update_services'?: (_swarm_v1_NetworkServiceInput)[];
  'remove_services'?: (string)[];
  'update_ports'?: (_swarm_v1_PublishedPortInput)[];
  'remove_ports'?: (string)[];
  'update_peers'?: (_swarm_v1_NetworkPeerInput)[];
  'remove_peers'?: (string)[];
  'update_proxies'?: (_swarm_v1_ProxyRecordInput)[];
  'remove_proxies'?: (string)[];
  'update_routes'?: (_swarm_v1_RoutedServiceInput)[];
  'remove_routes'?: (string)[];
  'update_targets'?: (_swarm_v1_RouteTargetInput)[];
  'remove_targets'?: (string)[];
  'update_certificates'?: (_swarm_v1_ServedCertificateInput)[];
  'remove_certificates'?: (string)[];
  'update_lost'?: (_swarm_v1_LostTargetInput)[];
  'remove_lost'?: (string)[];
  'update_stopping'?: (_swarm_v1_StoppingTargetInput)[];
  'remove_stopping'?: (string)[];
}

export interface NetworkChanges {
  'update_networks': (_swarm_v1_NodeNetwork)[];
  'remove_networks': (string)[];
  'update_endpoints': (_swarm_v1_NetworkEndpoint)[];
  'remove_endpoints': (string)[];
  'update_services': (_swarm_v1_NetworkService)[];
  'remove_services': (string)[];
  'update_ports': (_swarm_v1_PublishedPort)[];
  'remove_ports': (string)[];
  'update_peers': (_swarm_v1_NetworkPeer)[];
  'remove_peers': (string)[];
  'update_proxies': (_swarm_v1_ProxyRecord)[];
  'remove_proxies': (string)[];
  'update_routes': (_swarm_v1_RoutedService)[];
  'remove_routes': (string)[];
  'update_targets': (_swarm_v1_RouteTarget)[];
  'remove_targets': (string)[];
  'update_certificates': (_swarm_v1_ServedCertificate)[];
  'remove_certificates': (string)[];
  'update_lost': (_swarm_v1_LostTarget)[];
  'remove_lost': (string)[];
  'update_stopping': (_swarm_v1_StoppingTarget)[];
  'remove_stopping': (string)[];
}
