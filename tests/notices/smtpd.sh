#!/bin/sh
# Becomes a Postfix for corp.test that passes nothing on, in a process group of its own; for root. Its authority is FOLDER/ca.pem, its account is
# chat with Secret.123. anna and admin have mailboxes in FOLDER/mail; what is sent to full is taken, and bounces. After the message, the sender
# stranger is refused in the way of Exchange, and the sender spammer as spam. Every refusal ends with a line in GBK.
# The reply to the recipient slow takes minutes.
# usage: smtpd.sh FOLDER PORT-OF-STARTTLS PORT-OF-TLS PORT-WITHOUT
set -eu
[ -e "$1/ca.pem" ] || "$(dirname "$0")/../directory/certificate.sh" "$1"
cd "$1"
exec >>log 2>&1
chmod 755 .
mkdir -p -m 777 mail
mkdir -p sasl queue/pid
for name in active bounce corrupt defer deferred flush hold incoming private public trace; do install -d -o postfix data "queue/$name"; done
echo Secret.123 | /usr/sbin/saslpasswd2 -p -c -f "$PWD/accounts" -u corp.test chat
chmod 644 accounts
printf 'mech_list: PLAIN LOGIN\nsasldb_path: %s\n' "$PWD/accounts" >sasl/smtpd.conf
sed 's/PLAIN //' sasl/smtpd.conf >sasl/login.conf
cat >main.cf <<T
compatibility_level = 3.6
queue_directory = $PWD/queue
data_directory = $PWD/data
maillog_file_prefixes = $PWD
maillog_file = $PWD/log
myhostname = mail.corp.test
mydestination =
alias_maps =
inet_protocols = ipv4
default_transport = error
smtpd_peername_lookup = no
smtpd_tls_chain_files = $PWD/server.key, $PWD/server.pem
smtpd_tls_security_level = encrypt
smtpd_sasl_auth_enable = yes
smtpd_sasl_local_domain = corp.test
cyrus_sasl_config_path = $PWD/sasl
smtpd_relay_restrictions = permit_sasl_authenticated, reject
smtpd_end_of_data_restrictions = check_sender_access inline:{{stranger@corp.test=550 5.7.60 Not your address}, spammer@corp.test=spam}
smtpd_recipient_restrictions = check_recipient_access inline:{{slow@corp.test=sleep 200}}
smtpd_restriction_classes = spam
spam = check_helo_access static:{554 5.7.1 Spam}
smtpd_reject_footer = $(printf '拒收' | iconv -f UTF-8 -t GBK)
virtual_mailbox_domains = corp.test
virtual_mailbox_base = $PWD/mail
virtual_mailbox_maps = inline:{anna@corp.test=anna/, admin@corp.test=admin/}
virtual_alias_maps = inline:{full@corp.test=gone@corp.test}
virtual_uid_maps = static:65534
virtual_gid_maps = static:65534
T
cat >master.cf <<T
127.0.0.1:$4 inet n - n - - smtpd -o smtpd_tls_security_level=none -o smtpd_relay_restrictions=reject_unauth_destination
127.0.0.1:$3 inet n - n - - smtpd -o smtpd_tls_wrappermode=yes -o smtpd_sasl_path=login
127.0.0.1:$2 inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
tlsmgr unix - - n 1000? 1 tlsmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
error unix - - n - - error
proxymap unix - - n - - proxymap
anvil unix - - n - 1 anvil
virtual unix - n n - - virtual
postlog unix-dgram n - n - 1 postlogd
T
# It waits while its settings are new.
touch -d '1 minute ago' main.cf master.cf
exec setsid /usr/lib/postfix/sbin/master -c "$PWD" -d
