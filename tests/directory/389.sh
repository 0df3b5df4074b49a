#!/bin/sh
# Becomes a 389 Directory Server for dc=corp,dc=test at ldaps://127.0.0.1:PORT; for root. Its authority is FOLDER/ca.pem, every password is
# Secret.123. It runs in its own mount and process namespaces, so that it leaves nothing outside FOLDER.
# usage: 389.sh FOLDER PORT
#
# ou=people and ou=groups have the entries and access rules that dscreate and dsidm make. cn=accounts is laid out like FreeIPA, whose system
# accounts may read ipaUniqueID and not nsUniqueId.
set -eu
root=dc=corp,dc=test
config=/etc/dirsrv/slapd-corp
case ${3:-} in
'')
  "$(dirname "$0")/certificate.sh" "$1"
  exec unshare --mount --pid --fork --kill-child --mount-proc sh "$0" "$1" "$2" serve >"$1/log" 2>&1
  ;;
serve)
  cp -a /etc/dirsrv "$1/etc"
  mount --bind "$1/etc" /etc/dirsrv
  for place in /var/lib/dirsrv /var/log/dirsrv /run /dev/shm /etc/tmpfiles.d; do mount -t tmpfs tmpfs $place; done
  mkdir /run/lock
  defaults=/usr/share/dirsrv/inf/defaults.inf
  sed -e 's/^with_systemd.*/with_systemd = 0/' -e 's|^inst_dir.*|inst_dir = /run/instance|' $defaults >"$1/defaults.inf"
  mount --bind "$1/defaults.inf" $defaults
  # The installer starts the server on all addresses.
  unshare --net sh "$0" "$1" "$2" create
  cd "$1"
  openssl pkcs12 -export -name Server-Cert -in server.pem -inkey server.key -passout pass: -out server.p12
  certutil -A -d $config -f $config/pwdfile.txt -n Corp -t CT,, -i ca.pem
  pk12util -i server.p12 -W '' -d $config -k $config/pwdfile.txt
  # Not as process 1, and as root throughout: a change of user would cancel --kill-child.
  /usr/sbin/ns-slapd -D $config -i /run/dirsrv/corp.pid -d 0
  exit
  ;;
esac

cd "$1"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
ip link set lo up
cat >corp.inf <<T
[general]
full_machine_name = localhost
strict_host_checking = False
selinux = False
[slapd]
instance_name = corp
root_password = Secret.123
self_sign_cert = False
user = root
group = root
[backend-userroot]
suffix = $root
sample_entries = yes
T
dscreate from-file corp.inf
idm() { dsidm -b $root corp "$@"; }
idm user create --uid anna --cn 'Anna Li' --displayName 李安娜 --uidNumber 1001 --gidNumber 1001 --homeDirectory /var/empty
idm user create --uid otto --cn Otto --displayName Otto --uidNumber 1002 --gidNumber 1002 --homeDirectory /var/empty
idm group create --cn staff

entry() { printf '%s\n' "$@" ''; }
allow() { echo "aci: (targetattr=\"$1\")(version 3.0; acl \"$1\"; allow (read, search, compare) userdn=\"ldap:///all\";)"; }
{
  for uid in anna otto; do entry "dn: uid=$uid,ou=people,$root" 'changetype: modify' 'replace: userPassword' 'userPassword: Secret.123'; done
  entry "dn: cn=staff,ou=groups,$root" 'changetype: modify' 'add: member' "member: uid=anna,ou=people,$root"
  entry 'dn: cn=schema' 'changetype: modify' 'add: attributeTypes' \
    "attributeTypes: (ipaUniqueID-oid NAME 'ipaUniqueID' EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15)"
  for place in cn=etc cn=sysaccounts,cn=etc cn=accounts; do entry "dn: $place,$root" 'objectClass: nsContainer'; done
  entry "dn: uid=chat,cn=sysaccounts,cn=etc,$root" 'objectClass: account' 'objectClass: simpleSecurityObject' 'userPassword: Secret.123'
  entry "dn: cn=users,cn=accounts,$root" 'objectClass: nsContainer' \
    "$(allow 'objectClass || uid || cn || sn || displayName || gidNumber || mail || ipaUniqueID || nsAccountLock')"
  entry "dn: cn=groups,cn=accounts,$root" 'objectClass: nsContainer' "$(allow 'objectClass || cn || gidNumber || member || ipaUniqueID')"
  entry "dn: uid=wei,cn=users,cn=accounts,$root" 'objectClass: inetOrgPerson' 'objectClass: extensibleObject' 'cn: Wei' 'sn: Zhang' \
    'ipaUniqueID: wei-1' 'userPassword: Secret.123'
  entry "dn: cn=ipausers,cn=groups,cn=accounts,$root" 'objectClass: groupOfNames' 'objectClass: extensibleObject' 'ipaUniqueID: users-1' \
    "member: uid=wei,cn=users,cn=accounts,$root"
  entry 'dn: cn=config' 'changetype: modify' 'replace: nsslapd-security' 'nsslapd-security: on' - 'replace: nsslapd-secureport' \
    "nsslapd-secureport: $2" - 'replace: nsslapd-securelistenhost' 'nsslapd-securelistenhost: 127.0.0.1' - 'replace: nsslapd-port' 'nsslapd-port: 0'
} | ldapmodify -a -x -H ldap://127.0.0.1 -D 'cn=Directory Manager' -w Secret.123
dsctl corp stop
