// Original file: proto/route.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from '../../swarm/v1/IssuedCertificate.js';
import type { CertificateOrderInput as _swarm_v1_CertificateOrderInput, CertificateOrder as _swarm_v1_CertificateOrder } from '../../swarm/v1/CertificateOrder.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from '../../swarm/v1/Setback.js';
import type { NodeAddressInput as _swarm_v1_NodeAddressInput, NodeAddress as _swarm_v1_NodeAddress } from '../../swarm/v1/NodeAddress.js';
import type { ExpenseInput as _swarm_v1_ExpenseInput, Expense as _swarm_v1_Expense } from '../../swarm/v1/Expense.js';
import type { DnsProofInput as _swarm_v1_DnsProofInput, DnsProof as _swarm_v1_DnsProof } from '../../swarm/v1/DnsProof.js';

export interface SiteCertificateInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'host'?: (string);
  'issued'?: (_swarm_v1_IssuedCertificateInput | null);
  'order'?: (_swarm_v1_CertificateOrderInput | null);
  'setback'?: (_swarm_v1_SetbackInput | null);
  'obstacle'?: (string);
  'node_addresses'?: (_swarm_v1_NodeAddressInput)[];
  'validations'?: (_swarm_v1_ExpenseInput)[];
  'issuances'?: (_swarm_v1_ExpenseInput)[];
  'proof'?: (_swarm_v1_DnsProofInput | null);
}

export interface SiteCertificate {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'host': (string);
  'issued': (_swarm_v1_IssuedCertificate | null);
  'order': (_swarm_v1_CertificateOrder | null);
  'setback': (_swarm_v1_Setback | null);
  'obstacle': (string);
  'node_addresses': (_swarm_v1_NodeAddress)[];
  'validations': (_swarm_v1_Expense)[];
  'issuances': (_swarm_v1_Expense)[];
  'proof': (_swarm_v1_DnsProof | null);
}
