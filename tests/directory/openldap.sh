#!/bin/sh
# Becomes an OpenLDAP server for dc=corp,dc=test. Its authority is FOLDER/ca.pem, every password is Secret.123.
# usage: openldap.sh FOLDER 'ldaps://127.0.0.1:PORT ...' [NUMBER OF FURTHER PEOPLE]
#
# cn=admin may change everything, cn=chat may read everything, cn=limited 500 entries. Five wrong passwords lock an account.
set -eu
"$(dirname "$0")/certificate.sh" "$1"
cd "$1"
root=dc=corp,dc=test
mkdir db
cat >slapd.conf <<T
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
TLSCertificateFile $PWD/server.pem
TLSCertificateKeyFile $PWD/server.key
database mdb
maxsize 1000000000
dbnosync
suffix $root
rootdn cn=admin,$root
rootpw Secret.123
directory $PWD/db
index objectClass,uid,entryUUID,member eq
limits dn.exact="cn=chat,$root" size.prtotal=unlimited
overlay ppolicy
ppolicy_default cn=policy,$root
ppolicy_use_lockout
T
entry() { printf '%s\n' "$@" ''; }
person() {
  uid=$1 name=$2
  shift 2
  entry "dn: uid=$uid,ou=people,$root" 'objectClass: inetOrgPerson' "uid: $uid" "cn: $name" "sn: $name" 'userPassword: Secret.123' "$@"
}
group() {
  printf '%s\n' "dn: cn=$1,ou=groups,$root" 'objectClass: groupOfNames' "cn: $1"
  shift
  printf "member: %s,$root\n" "$@"
  echo
}
{
  entry "dn: $root" 'objectClass: domain' 'dc: corp'
  for ou in people groups former; do entry "dn: ou=$ou,$root" 'objectClass: organizationalUnit' "ou: $ou"; done
  for cn in chat limited; do entry "dn: cn=$cn,$root" 'objectClass: person' "cn: $cn" "sn: $cn" 'userPassword: Secret.123'; done
  entry "dn: cn=policy,$root" 'objectClass: device' 'objectClass: pwdPolicy' 'cn: policy' 'pwdAttribute: userPassword' \
    'pwdMaxAge: 8640000' 'pwdLockout: TRUE' 'pwdMaxFailure: 5'
  person zhang.wei 张伟
  person li.na 李娜
  person "sean o'brien" "Seán O'Brien"
  person outsider 'Otto Outsider'
  person expired 'Eva Expired' 'pwdChangedTime: 20200101000000Z'
  person locked 'Lou Locked' 'pwdAccountLockedTime: 20200101000000Z'
  for number in $(seq "${3:-0}"); do person "p$number" "Person $number"; done
  # Within each other, and in a circle.
  group staff cn=ops,ou=groups uid=li.na,ou=people "uid=sean o'brien,ou=people" uid=expired,ou=people uid=locked,ou=people \
    $(seq -f 'uid=p%.0f,ou=people' "${3:-0}")
  group ops cn=oncall,ou=groups
  group oncall uid=zhang.wei,ou=people cn=ops,ou=groups
} >all.ldif
/usr/sbin/slapadd -q -f slapd.conf -l all.ldif
exec /usr/sbin/slapd -h "$2" -f slapd.conf -d stats 2>log
