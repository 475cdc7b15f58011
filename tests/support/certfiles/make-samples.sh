#!/bin/sh
# Writes the samples again, with OpenSSL 3. Their keys protect nothing.
set -eu
cd "$(dirname "$0")/samples"
pass=pass:right-password
pvk() { openssl rsa -in "$1" -outform PVK -pvk-strong -provider legacy -provider default -passout "$2" -out "$3"; }
new() { name=$1; shift; openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj "/CN=$name" -keyout "$name.key" -out "$name.pem" "$@"; }

new ca
new first -CA ca.pem -CAkey ca.key
new second
for name in ca first second; do
  openssl x509 -in $name.pem -outform DER -out $name.cer
  pvk $name.key $pass $name.pvk
done

pvk first.key "pass:\"right	password\" " first-odd-password.pvk
openssl x509 -in first.pem -trustout -addtrust serverAuth -out first-trusted.pem
openssl pkcs12 -export -in first.pem -inkey first.key -certfile ca.pem -passout $pass -out first.pfx
openssl pkcs8 -topk8 -in first.key -passout $pass -outform DER -out first-key.der
openssl crl2pkcs7 -nocrl -certfile ca.pem -certfile first.pem -outform DER -out first.p7b
openssl req -x509 -key first.key -subj /CN=first -set_serial -5 -outform DER -out first-negative-serial.cer
openssl req -new -key first.key -subj /CN=first -out first.csr
openssl pkcs8 -topk8 -in first.key -passout $pass -out first-key.pem
rm ca.key first.key second.key second.pem
