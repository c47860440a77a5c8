// Original file: proto/dns.proto


export interface DnsNodeReportInput {
  'node_id'?: (string);
  'node_name'?: (string);
  'addresses'?: (string)[];
  'obstacle'?: (string);
}

export interface DnsNodeReport {
  'node_id': (string);
  'node_name': (string);
  'addresses': (string)[];
  'obstacle': (string);
}
