// Original file: proto/dns.proto


export interface ListDnsZonesRequestInput {
}

export interface ListDnsZonesRequest {
}
