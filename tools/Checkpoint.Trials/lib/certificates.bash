# shellcheck shell=bash
# Sourced by run.sh, for trials with TLS.
certificates=""

make_authority() {
  need openssl openssl
  certificates=$run/certificates
  mkdir "$certificates"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=authority -keyout "$certificates/authority.key" -out "$certificates/authority.pem" 2>/dev/null
  provided+=(--certificates "$certificates")
}

# NAME ADDRESSES: NAME.pem, with its key. After prepare.
issue() {
  [ -n "$certificates" ] || make_authority
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$1" -keyout "$certificates/$1.key" 2>/dev/null |
    openssl x509 -req -days 2 -CA "$certificates/authority.pem" -CAkey "$certificates/authority.key" \
      -extfile <(printf 'subjectAltName=%s\nextendedKeyUsage=serverAuth,clientAuth\n' "$2") -out "$certificates/$1.pem" 2>/dev/null
  cat "$certificates/$1.key" >>"$certificates/$1.pem"
}
